import { expect, test } from 'vitest'
import { addressesOfVm } from './addresses.rules.ts'
import { Interfaces, interfacesOf } from './agent.parse.ts'

const FIRST = '52:54:00:00:00:0a'
const SECOND = '52:54:00:00:00:0b'
const OTHER = '02:42:00:00:00:01'

function addressesOf(...interfaces: [name: string, mac: string, ...addresses: string[]][]): string[] {
  const replies = interfaces.map(([name, mac, ...addresses]) => ({
    name,
    'hardware-address': mac,
    'ip-addresses': addresses.map(address => ({ 'ip-address': address })),
  }))
  return addressesOfVm({ nics: [{ mac: FIRST }, { mac: SECOND }] }, () => [], interfacesOf(Interfaces.parse(replies)))
}

test('a guest without a lease has no address, even if it runs containers', () => {
  expect(addressesOf(['Ethernet', FIRST, '169.254.7.9', 'fe80::1', 'febf::1', '0.0.0.0'])).toEqual([])
  for (const name of ['docker0', 'br-0123456789ab', 'cni0', 'flannel.1', 'virbr0', 'vEthernet (nat)'])
    expect(addressesOf([name, OTHER, '172.17.0.1']), name).toEqual([])
})

test('the adapters of the VM come first, in their order', () => {
  const addresses = addressesOf(
    ['wg0', OTHER, '10.9.0.1'],
    ['eth1', SECOND, '198.51.100.4'],
    ['eth0', FIRST.toUpperCase(), '2001:db8::4', '192.0.2.4'],
  )
  expect(addresses).toEqual(['192.0.2.4', '2001:db8::4', '198.51.100.4', '10.9.0.1'])
})

test('a bridge or bond of the guest counts, even with a MAC address of its own', () => {
  expect(addressesOf(['eth0', FIRST], ['br0', OTHER, '192.0.2.4'])).toEqual(['192.0.2.4'])
})
