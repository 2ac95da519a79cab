import { describe, expect, it } from 'vitest'
import { newId } from '../../core/lib/id.ts'
import { bondOf, isHostPort, isUplinkBridge, portOf, uplinkBridgeOf } from './devices.rules.ts'
import { diagnose } from './diagnosis.rules.ts'
import { NO_HOST_NETWORKS } from './host-network.rules.ts'
import { HostNetworkConfig, type HostNetworkProbe } from './host-network.schema.ts'
import { hostNetworkInventory, hostNetworkObstacles, withJoinedHost } from './joining.rules.ts'
import { layoutOf, type Observed } from './layout.plan.ts'
import { stateOf } from './state.rules.ts'
import { planSwitch, type SwitchPort, UPLINK_MARK } from './switch.plan.ts'
import { configIssues } from './validation.rules.ts'

const [A, B, C] = [newId(), newId(), newId()]
const BRIDGE = uplinkBridgeOf('fast')

const uplink = { name: 'fast', hosts: [A, B, C].map(hostId => ({ hostId, interfaces: ['eno2', 'eno3'] })) }
const network = {
  name: 'storage',
  purposes: ['storage'],
  uplink: 'fast',
  vlan: 30,
  mtu: 9000,
  subnet: '10.30.0.0/24',
  hosts: [A, B, C].map((hostId, index) => ({ hostId, address: `10.30.0.1${index}` })),
}
const configWith = (changes: object = {}, ofUplink: object = {}) =>
  HostNetworkConfig.parse({ uplinks: [{ ...uplink, ...ofUplink }], networks: [{ ...network, ...changes }] })
const CONFIG = configWith()

const card = (name: string, bridge: string | null, more: object = {}) => ({
  name,
  bridge,
  mac: '',
  up: true,
  speedMbps: null,
  mtu: 9000,
  hasLacpPartner: null,
  ...more,
})
const FRESH: Observed = {
  interfaces: [card('eno1', 'br-uplink'), card('eno2', null), card('eno3', null)],
  management: { interfaces: ['eno1'], bondMode: null, vlan: null, addresses: ['192.0.2.10/24'] },
  ports: [],
}
const configured = (address: string, second: object = {}, third: object = {}): Observed => ({
  ...FRESH,
  interfaces: [card('eno1', 'br-uplink'), card('eno2', BRIDGE, second), card('eno3', BRIDGE, third)],
  ports: [{ name: portOf('storage'), cidr: `${address}/24`, mtu: 9000 }],
})
const stateAt = (hostId: string, observed: Observed) =>
  stateOf({ config: CONFIG, trial: null, failure: undefined }, hostId, observed)
const HOSTS = [A, B, C].map((hostId, index) => ({
  hostId,
  hostName: ['alpha', 'bravo', 'charlie'][index] ?? '',
  state: stateAt(hostId, configured(`10.30.0.1${index}`)),
  isWitness: false,
  problem: null,
}))

it('device names fit the kernel, and differ for long names with the same beginning', () => {
  const [a, b] = [portOf('Storage.network-A'), portOf('Storage.network-B')]
  expect([a.length, isHostPort(a), a === b]).toEqual([15, true, false])
  expect([isUplinkBridge(uplinkBridgeOf('1')), isUplinkBridge('br-uplink')]).toEqual([true, false])
})

describe('a configuration', () => {
  const issuesOf = (config: HostNetworkConfig, before = NO_HOST_NETWORKS) =>
    configIssues(config, { before, hosts: HOSTS, guestSubnets: [{ name: 'nat', subnet: '10.77.0.0/24' }] }).map(
      ({ path, message }) => `${path}: ${message}`,
    )
  const only = (interfaces: string[]) => ({ hosts: uplink.hosts.with(0, { hostId: A, interfaces }) })

  it('takes a netmask, an address for its subnet, and VLAN 0', () => {
    const [parsed] = configWith({ subnet: '10.30.0.7/255.255.255.0', vlan: 0 }).networks
    expect(parsed).toMatchObject({ subnet: '10.30.0.0/24', vlan: null })
    expect(issuesOf(CONFIG)).toEqual([])
  })

  it.each([
    [{ subnet: '192.0.0.0/16' }, {}, /^networks.0.subnet: .* the management network of alpha/],
    [{ subnet: '10.77.0.0/25' }, {}, /the network "nat"/],
    [{ subnet: '127.0.1.0/24' }, {}, /cannot have addresses/],
    [{ subnet: '0.0.0.0/0' }, {}, /prefix length/],
    [{ uplink: 'slow' }, {}, /^networks.0.uplink/],
    [{ name: 'Management' }, {}, /reserved/],
    [{ addressRange: { first: '10.30.0.20', last: '10.30.0.10' } }, {}, /^networks.0.addressRange/],
    [{ hosts: [{ hostId: A, address: '10.30.0.255' }] }, {}, /^networks.0.hosts.0.address: .* not a host address/],
    [{ hosts: [A, B].map(hostId => ({ hostId, address: '10.30.0.5' })) }, {}, /^networks.0.hosts.1.address/],
    [{ hosts: [{ hostId: newId(), address: '10.30.0.5' }] }, {}, /There is no host/],
    [{}, { hosts: uplink.hosts.slice(1) }, /alpha has an address .* no network interface/],
    [{}, only(['eno1']), /eno1 carries the management network of alpha/],
    [{}, only(['eno9']), /alpha has no network interface eno9/],
    [{}, only(['eno2', 'eno2']), /listed twice/],
  ])('is refused with %j %j', (changes, ofUplink, message) => {
    expect(issuesOf(configWith(changes, ofUplink))).toEqual([expect.stringMatching(message)])
  })

  it('cannot use a name, an interface or a subnet twice', () => {
    const twice = {
      uplinks: [...CONFIG.uplinks, ...CONFIG.uplinks],
      networks: [...CONFIG.networks, ...CONFIG.networks],
    }
    const text = issuesOf(twice).join('\n')
    for (const part of ['uplinks.1.name', 'belongs to the uplink', 'networks.1.subnet']) expect(text).toContain(part)
  })

  it('may keep an interface that has failed since', () => {
    const config = configWith({}, only(['eno9']))
    expect(issuesOf(config, config)).toEqual([])
  })
})

describe('a host', () => {
  it('never takes the interface or the subnet of its management network', () => {
    const management = { ...FRESH.management, interfaces: ['eno2'], addresses: ['10.30.0.200/16'] }
    const observed = { ...FRESH, management }
    expect(layoutOf(CONFIG, A, observed)).toMatchObject({ bridges: [{ interfaces: ['eno3'] }], ports: [] })
    expect(stateAt(A, observed)).toMatchObject({ uplinks: [{ status: 'failed' }], networks: [{ status: 'failed' }] })
  })

  it.each([
    [{ up: false }, {}, 'degraded', 'No link on eno2.'],
    [{ up: false }, { up: false }, 'down', 'No link on eno2, eno3.'],
    [{}, { mtu: 1500 }, 'failed', 'An MTU of 9000 is not supported by eno3.'],
    [{ hasLacpPartner: false }, {}, 'degraded', 'LACP on eno2.'],
  ])('with interfaces %j %j is %s', (second, third, status, problem) => {
    const { networks } = stateAt(A, configured('10.30.0.10', second, third))
    expect(networks).toMatchObject([{ status, problem: expect.stringContaining(problem) }])
  })

  it.each([
    [[card('eno2', 'br-uplink')], 'active', null],
    [[card('eno2', 'br-uplink', { up: false })], 'degraded', expect.stringContaining('No link on eno2.')],
    [[card('eno2', 'br-uplink', { hasLacpPartner: false })], 'degraded', expect.stringContaining('LACP on eno2.')],
    [[], 'degraded', expect.stringContaining('No link on eno2.')],
  ])('has a management bond that, with the second interface %j, is %s', (second, status, problem) => {
    const management = { ...FRESH.management, interfaces: ['eno1', 'eno2'] }
    const observed = { ...FRESH, management, interfaces: [card('eno1', 'br-uplink'), ...second] }
    expect(stateAt(A, observed).management).toMatchObject({ status, problem })
  })
})

describe('the switch', () => {
  const port = (
    name: string,
    bridge: string,
    mtuRequest: number | null,
    more: Partial<SwitchPort> = {},
  ): SwitchPort => ({
    name,
    bridge,
    tag: null,
    bondMode: null,
    otherConfig: {},
    interfaces: [{ name, mtuRequest, externalIds: {} }],
    ...more,
  })
  const ports = [
    port('br-uplink', 'br-uplink', null),
    port('vnet1', 'br-uplink', null),
    port(BRIDGE, BRIDGE, 1500),
    port('vnet2', BRIDGE, null),
    port(portOf('storage'), BRIDGE, 9000, { tag: 30 }),
    port(bondOf('fast'), BRIDGE, null, {
      bondMode: 'active-backup',
      otherConfig: { 'bond-primary': 'eno2', 'lacp-fallback-ab': 'true', 'lacp-time': 'fast' },
      interfaces: ['eno3', 'eno2'].map(name => ({ name, mtuRequest: 9000, externalIds: { [UPLINK_MARK]: 'true' } })),
    }),
  ]
  const plan = (config: HostNetworkConfig) => planSwitch(layoutOf(config, A, FRESH), ports, 'br-uplink')

  it('is not touched where it is right', () => {
    expect(plan(CONFIG)).toEqual({ removals: [], changes: [], released: [] })
    expect(plan(configWith({ vlan: null })).changes).toEqual([['set', 'Port', portOf('storage'), 'tag=0']])
  })

  it('keeps the bridge and its VMs when a host loses its interfaces', () => {
    expect(plan(configWith({ hosts: [] }, { hosts: [] }))).toEqual({
      removals: [portOf('storage'), bondOf('fast')].map(name => ['del-port', BRIDGE, name]),
      changes: [],
      released: ['eno3', 'eno2'],
    })
  })
})

describe('a host that joins', () => {
  const D = newId()
  const entriesOf = (config: HostNetworkConfig, observed: Observed) => {
    const { uplinks, networks } = withJoinedHost(config, D, observed)
    return [...uplinks, ...networks].map(({ hosts }) => hosts[3])
  }

  it('takes the interfaces that all others use, and an address only from a range', () => {
    expect(entriesOf(CONFIG, FRESH)).toEqual([{ hostId: D, interfaces: ['eno2', 'eno3'] }, undefined])
    const ranged = configWith({ addressRange: { first: '10.30.0.11', last: '10.30.0.20' } })
    expect(entriesOf(ranged, FRESH)[1]).toEqual({ hostId: D, address: '10.30.0.13' })
    const managedOverIt = { ...FRESH, management: { ...FRESH.management, interfaces: ['eno2'] } }
    expect(entriesOf(ranged, managedOverIt)).toEqual([undefined, undefined])
  })

  it('keeps the address that it had, if that is free', () => {
    expect(entriesOf(CONFIG, configured('10.30.0.77'))[1]).toEqual({ hostId: D, address: '10.30.0.77' })
    expect(entriesOf(CONFIG, configured('10.30.0.11'))[1]).toBeUndefined()
  })

  it('is refused while it would lose an uplink or a network', () => {
    const records = (config: HostNetworkConfig) => [
      { kind: 'host-networks', id: 'config', isUnique: false, value: { format: 1, config, hostIds: [] } },
    ]
    const obstacles = (cluster: HostNetworkConfig) =>
      hostNetworkObstacles(records(CONFIG), hostNetworkInventory(records(cluster)).hostNetworks)
    expect(obstacles(configWith({ name: 'san' }, { name: 'FAST' }))).toEqual([])
    expect(obstacles(NO_HOST_NETWORKS)).toHaveLength(2)
    expect(hostNetworkObstacles(records(CONFIG), hostNetworkInventory([]).hostNetworks)).toEqual([])
  })
})

describe('the packet test', () => {
  const findingsIf = (resultOf: (ends: string[]) => HostNetworkProbe['result'], hosts = HOSTS) => {
    const probes = network.hosts.flatMap(({ hostId, address: own }) =>
      network.hosts
        .filter(({ address }) => address !== own)
        .map(({ address }) => ({ network: 'storage', hostId, address, result: resultOf([own, address]) })),
    )
    return diagnose(CONFIG, hosts, probes).map(({ hostId, message }) => [hostId, message])
  }

  it('names the one host that fails with all others', () => {
    expect(findingsIf(() => 'ok')).toEqual([])
    expect(findingsIf(ends => (ends.includes('10.30.0.11') ? 'unreachable' : 'ok'))).toEqual([
      [B, expect.stringMatching(/to and from bravo.* VLAN 30 is allowed on the switch ports of bravo \(eno2, eno3\)/)],
    ])
  })

  it('names a pair, or the whole network, when no host stands out', () => {
    expect(findingsIf(ends => (ends.includes('10.30.0.10') ? 'ok' : 'small-only'))).toEqual([
      [null, expect.stringContaining('9000 bytes are lost between bravo and charlie')],
    ])
    expect(findingsIf(() => 'small-only')).toEqual([[null, expect.stringContaining('anywhere in this network')]])
  })

  it('reports a pulled cable as such', () => {
    const state = stateAt(A, configured('10.30.0.10', { up: false }, { up: false }))
    const hosts = HOSTS.map(host => (host.hostId === A ? { ...host, state } : host))
    expect(findingsIf(ends => (ends.includes('10.30.0.10') ? 'unreachable' : 'ok'), hosts)).toEqual([
      [A, expect.stringContaining('No link on eno2, eno3')],
    ])
  })
})
