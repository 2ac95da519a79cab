import { expect, it } from 'vitest'
import type { VmClone } from '../../model/vms/vm.schema.ts'
import { adaptersOfClones, consecutiveAddresses, fixedAddresses, networksOfClones } from './clone.rules.ts'

const network = { addresses: ['192.0.2.10/24'], gateways: ['192.0.2.1'], nameServers: [] }
const taken = fixedAddresses([network, null, undefined])

it('addresses are consecutive within their subnet', () => {
  expect(consecutiveAddresses('192.0.2.20/24', 3)).toEqual(['192.0.2.20/24', '192.0.2.21/24', '192.0.2.22/24'])
  expect(consecutiveAddresses('192.0.2.253/24', 3)).toBeUndefined()
  expect(consecutiveAddresses('2001:db8::5/64', 1)).toEqual(['2001:db8::5/64'])
  expect(consecutiveAddresses('2001:db8::5/64', 2)).toBeUndefined()
})

it('clones get addresses of their own, and keep the gateway', () => {
  const [one, two] = networksOfClones(network, ['192.0.2.20/24', '192.0.2.21/24'], 2, taken)
  expect([one, two]).toEqual([
    { ...network, addresses: ['192.0.2.20/24'] },
    { ...network, addresses: ['192.0.2.21/24'] },
  ])
  expect(networksOfClones(network, 'dhcp', 2, taken)).toEqual([null, null])
  expect(networksOfClones(null, undefined, 1, taken)).toEqual([null])
})

it('no fixed address of any adapter is copied', () => {
  const networks = [network, null, { ...network, addresses: ['198.51.100.2/24'] }]
  const wanted = { addresses: ['192.0.2.20/24', '192.0.2.21/24'], count: 2 }
  expect(() => adaptersOfClones(networks, wanted, taken)).toThrow('Network adapter 3 has a static IP address')
  const others: VmClone['otherAddresses'] = ['dhcp', ['198.51.100.3/24', '198.51.100.4/24']]
  const all = adaptersOfClones(networks, { ...wanted, otherAddresses: others }, taken)
  expect(all.map(clone => clone.map(each => each?.addresses))).toEqual([
    [['192.0.2.20/24'], undefined, ['198.51.100.3/24']],
    [['192.0.2.21/24'], undefined, ['198.51.100.4/24']],
  ])
  expect(adaptersOfClones(networks, { addresses: 'dhcp', count: 1 }, taken)).toEqual([[null, null, null]])
  const same: Parameters<typeof adaptersOfClones>[1] = { ...wanted, otherAddresses: ['dhcp', wanted.addresses] }
  expect(() => adaptersOfClones(networks, same, taken)).toThrow('192.0.2.20 is already used by')
})

it.each([
  ['none is given', undefined, 1, 'give each clone its own'],
  ['there are too few', ['192.0.2.20/24'], 2, 'one address for each clone'],
  ['it is that of the original', ['192.0.2.10/24'], 1, 'already used by'],
  ['two are the same', ['192.0.2.20/24', '192.0.2.20/24'], 2, 'already used by'],
])('the fixed address of a VM is never copied: refused when %s', (_, wanted, count, message) => {
  expect(() => networksOfClones(network, wanted, count, taken)).toThrow(message)
})
