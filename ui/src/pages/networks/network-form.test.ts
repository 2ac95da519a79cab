import { expect, it } from 'vitest'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { Network, NetworkCreate } from '../../../../mgmt/src/network/network.schema.ts'
import { type NetworkDraft, networkDraft, networkRequest } from './network-form.ts'
import { addressesIn } from './network-view.ts'

const nat: Network = Network.parse({
  id: '019a0000-0000-7000-8000-000000000001',
  name: 'nat',
  config: { type: 'nat', description: '', subnet: '10.77.0.0/24', dhcp: null, dnsServers: ['9.9.9.9'] },
  state: { status: 'active', bridge: 'b', gateway: null, leases: 0, usedBy: 0, problem: null, builtIn: true },
  createdAt: '2026-01-01T00:00:00Z',
  updatedAt: '2026-01-01T00:00:00Z',
})
const fresh = (values: Partial<NetworkDraft>) => ({ ...networkDraft(undefined, [nat]), name: 'lab', ...values })

it('suggests a subnet next to the used ones, and the range within it', () => {
  const draft = fresh({ type: 'nat' })
  expect(NetworkCreate.parse(networkRequest(draft)).config).toMatchObject({
    subnet: '10.77.1.0/24',
    dhcp: { rangeStart: '10.77.1.100', rangeEnd: '10.77.1.250' },
  })
})

it('creates bridged networks with and without VLAN', () => {
  expect(NetworkCreate.parse(networkRequest(fresh({ vlan: '' }))).config).toMatchObject({ vlan: null })
  expect(NetworkCreate.parse(networkRequest(fresh({ vlan: ' 42 ' }))).config).toMatchObject({ vlan: 42 })
})

it.each<[Partial<NetworkDraft>, string]>([
  [{ isTrunk: true, vlan: '5' }, 'all'],
  [{ isTrunk: true, trunk: '20, 10' }, '10,20'],
  [{ vlan: '4095' }, 'all'],
])('creates a trunk from %j, and keeps it when it is edited', (values, trunk) => {
  const { name, config } = networkRequest(fresh(values))
  expect(config).toEqual({ type: 'bridged', description: '', vlan: null, trunk })
  expect(networkRequest(networkDraft(Network.parse({ ...nat, name, config }), []))).toEqual({ name, config })
})

it('creates overlay networks with a subnet of their own', () => {
  const draft = fresh({ type: 'overlay', dnsServers: '9.9.9.9' })
  const { config } = NetworkCreate.parse(networkRequest(draft))
  expect(config).toEqual({ type: 'overlay', description: '', subnet: '10.77.1.0/24', dnsServers: ['9.9.9.9'] })
})

it('keeps unchanged values of an existing network', () => {
  expect(networkRequest(networkDraft(nat, [nat]))).toEqual({ name: nat.name, config: nat.config })
})

it.each<[string, Partial<NetworkDraft>]>([
  ['vlan', { vlan: '4096' }],
  ['trunk', { isTrunk: true, trunk: '30-20' }],
  ['vlan', { vlan: '1.5' }],
  ['subnet', { type: 'nat', subnet: 'lots' }],
  ['subnet6', { type: 'overlay', subnet6: 'fd12::/48' }],
  ['mtu', { type: 'layer2', mtu: 'jumbo' }],
  ['dhcp.rangeStart', { type: 'nat', rangeStart: 'first' }],
  ['dnsServers.1', { type: 'nat', dnsServers: '1.1.1.1, dns' }],
])('leaves a mistake in %s for the service to refuse: %j', (path, values) => {
  const { error } = NetworkCreate.safeParse(networkRequest(fresh(values)))
  expect(error?.issues[0]?.path.join('.')).toBe(`config.${path}`)
})

it('shows only the addresses that a VM has in this network', () => {
  const network = (id: string, config: object) => ({ ...nat, id, config }) as Network
  const [lan, dmz] = [network('lan', { type: 'bridged' }), network('dmz', { type: 'bridged' })]
  const app = network('app', { type: 'overlay', subnet: '10.90.2.0/24' })
  const shown = (...own: Network[]) => {
    const nics = own.map(({ id }) => ({ networkId: id }))
    const vm = { config: { nics }, state: { addresses: ['10.90.2.2', '192.0.2.7'] } } as Vm
    return own.map(each => addressesIn(each, vm, [nat, lan, dmz, app]))
  }
  expect(shown(app, nat, lan)).toEqual([['10.90.2.2'], [], ['192.0.2.7']])
  expect(shown(lan, dmz)).toEqual([[], []])
})
