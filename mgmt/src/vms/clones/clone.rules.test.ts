import { expect, it } from 'vitest'
import type { VmClone } from '../../model/vms/vm.schema.ts'
import { adaptersOfClones, consecutiveAddresses } from './clone.rules.ts'

const network = { addresses: ['192.0.2.10/24'], gateways: ['192.0.2.1'], nameServers: [] }

it('addresses are consecutive within their subnet', () => {
  expect(consecutiveAddresses('192.0.2.20/24', 3)).toEqual(['192.0.2.20/24', '192.0.2.21/24', '192.0.2.22/24'])
  expect(consecutiveAddresses('192.0.2.253/24', 3)).toBeUndefined()
  expect(consecutiveAddresses('2001:db8::5/64', 1)).toEqual(['2001:db8::5/64'])
  expect(consecutiveAddresses('2001:db8::5/64', 2)).toBeUndefined()
})

it('no static address of any adapter is copied, and the gateway is kept', () => {
  const adapters = [network, null, { ...network, addresses: ['198.51.100.2/24'] }].map(each => ({ network: each }))
  const wanted = { addresses: ['192.0.2.20/24', '192.0.2.21/24'], count: 2 }
  expect(() => adaptersOfClones(adapters, wanted)).toThrow('Network adapter 3 has a static IP address')
  expect(() => adaptersOfClones(adapters, { ...wanted, count: 3 })).toThrow('one address for each clone')
  expect(() => adaptersOfClones([], wanted)).toThrow('need cloud-init')
  const otherAddresses: VmClone['otherAddresses'] = ['dhcp', ['198.51.100.3/24', '198.51.100.4/24']]
  const at = (address: string) => ({ ...network, addresses: [address] })
  expect(adaptersOfClones(adapters, { ...wanted, otherAddresses })).toEqual([
    [at('192.0.2.20/24'), null, at('198.51.100.3/24')],
    [at('192.0.2.21/24'), null, at('198.51.100.4/24')],
  ])
  expect(adaptersOfClones(adapters, { addresses: 'dhcp', count: 1 })).toEqual([[null, null, null]])
})
