import { expect, it } from 'vitest'
import { NO_HOST_NETWORKS } from './host-network.rules.ts'
import type { HostNetwork, HostNetworkConfig, HostNetworkState, Uplink } from './host-network.schema.ts'
import { addressesOf, type Successor, slotsOf, withNetwork, withUplink } from './restore.rules.ts'

/** The report of a cluster of alpha and bravo. */
const FAST: Uplink = {
  name: 'fast',
  mtu: 9000,
  bondMode: 'active-backup',
  hosts: ['alpha', 'bravo'].map(hostId => ({ hostId, interfaces: ['eth1'] })),
}
const SAN: HostNetwork = {
  name: 'san',
  purposes: ['storage'],
  uplink: 'fast',
  vlan: null,
  mtu: 9000,
  subnet: '10.30.0.0/24',
  addressRange: null,
  hosts: ['alpha', 'bravo'].map((hostId, at) => ({ hostId, address: `10.30.0.1${at}` })),
}
const interfacesWith = (macs: Record<string, string>) =>
  Object.entries(macs).map(([name, mac]) => ({ name, mac, up: true, speedMbps: null, mtu: 1500 }))
const saved = {
  config: { uplinks: [FAST], networks: [SAN] },
  hosts: ['alpha', 'bravo'].map(hostId => ({ hostId, state: { interfaces: interfacesWith({ eth1: hostId }) } })),
}

function successor(hostId: string, formerId: string, macs: Record<string, string> = { eth1: 'new' }): Successor {
  const state = { interfaces: interfacesWith(macs), management: { interfaces: ['eth0'] } } as HostNetworkState
  return { formerId, host: { hostId, hostName: hostId, isWitness: false, state, problem: null } }
}

/** Restores both settings with the default of each choice. */
function restored(here: HostNetworkConfig, ...successors: Successor[]): HostNetworkConfig {
  const slots = slotsOf(FAST, saved, here, successors)
  const defaultOf = (name: string) => slots.find(({ choice }) => choice.name === name)?.choice.default ?? undefined
  return withNetwork(withUplink(here, FAST, slots, defaultOf), { ...SAN, hosts: addressesOf(SAN, here, successors) })
}

it('follows an interface that has another name by its MAC address', () => {
  const { uplinks } = restored(NO_HOST_NETWORKS, successor('one', 'alpha', { eth1: 'new', eno2: 'alpha' }))
  expect(uplinks[0]?.hosts).toEqual([{ hostId: 'one', interfaces: ['eno2'] }])
})

it('gives the same result for two hosts at once, one after the other, and twice', () => {
  const one = successor('one', 'alpha')
  const two = successor('two', 'bravo')
  const both = restored(NO_HOST_NETWORKS, one, two)
  expect(both.networks[0]?.hosts).toEqual([
    { hostId: 'one', address: '10.30.0.10' },
    { hostId: 'two', address: '10.30.0.11' },
  ])
  expect(restored(restored(NO_HOST_NETWORKS, one), two)).toEqual(both)
  expect(restored(both, one, two)).toEqual(both)
})

it('assigns no address twice, and none to a host without an interface', () => {
  const here = restored(NO_HOST_NETWORKS, successor('one', 'alpha'))
  expect(restored(here, successor('two', 'alpha')).networks).toEqual(here.networks)
  expect(restored(here, successor('two', 'bravo', { eth0: 'new' }))).toEqual(here)
})
