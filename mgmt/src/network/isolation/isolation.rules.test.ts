import { describe, expect, it } from 'vitest'
import { DEFAULT_PROJECT_ID } from '../../core/api/project-id.ts'
import { newId } from '../../core/lib/id.ts'
import { bridgeOf } from '../network.rules.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { type Pressure, sharesOf } from './connections/connections.rules.ts'
import { checkOwners, ownedAddresses } from './ports/owners.rules.ts'
import { planPorts } from './ports/ports.plan.ts'
import { closedNetworks, closedSubnets, EVERYWHERE, undecidedProjects } from './reach/reach.rules.ts'
import { newestOf, type Scene, type SceneAdapter } from './scene.rules.ts'

const [HOME, ACME, ZENITH] = [DEFAULT_PROJECT_ID, newId(), newId()]
const network = (bridge: string, config: NetworkConfig) => ({ id: newId(), projectId: HOME, bridge, config })
const bridged = (vlan: number | null) => network('br-uplink', { type: 'bridged', description: '', vlan })
const [LAN, TWIN, DMZ] = [bridged(null), bridged(null), bridged(30)]
const NAT = network('lqx0', { type: 'nat', description: '', subnet: '10.77.0.0/24', dhcp: null, dnsServers: [] })

let macs = 16
const adapter = (projectId: string, { id: networkId }: { id: string }, more: Partial<SceneAdapter> = {}) => ({
  id: newId(),
  vmId: newId(),
  projectId,
  networkId,
  mac: `52:54:00:00:00:${(macs++).toString(16)}`,
  declared: [],
  leased: [],
  configured: [],
  isConnected: true,
  ...more,
})
const sceneOf = (adapters: SceneAdapter[], more: Partial<Scene> = {}): Scene => ({
  networks: [LAN, TWIN, DMZ, NAT],
  adapters,
  vms: new Map(adapters.map(({ vmId, projectId }) => [vmId, { name: 'vm', projectId }])),
  projects: [HOME, ACME, ZENITH].map(id => ({ id, name: id })),
  routers: [],
  members: ['192.0.2.2', '198.51.100.2'],
  ports: adapters.map(({ mac, vmId }, index) => ({ bridge: 'br-uplink', number: index + 2, vlan: 0, mac, vmId })),
  interfaces: [{ cidr: '192.0.2.1/24', mac: '02:00:00:00:00:01', port: { bridge: 'br-uplink', vlan: null } }],
  newestEarlierId: HOME,
  ...more,
})
const ADDRESS = '192.0.2.50'
const usersOf = (scene: Scene, wanted = ADDRESS) =>
  ownedAddresses(scene).flatMap(({ address, projectIds }) => (address === wanted ? [projectIds] : []))

describe('an address', () => {
  it('belongs to one project in all networks of a VLAN, and to another in the next VLAN', () => {
    const declared = [ADDRESS]
    const adapters = [adapter(ACME, LAN, { declared }), adapter(ZENITH, TWIN, { declared })]
    expect(usersOf(sceneOf([...adapters, adapter(ZENITH, DMZ, { declared })]))).toEqual([
      [ACME, HOME],
      [ZENITH, HOME],
    ])
  })

  it('is not won by cloud-init, by a subnet, or against the project of the network', () => {
    const rivals = [adapter(ACME, NAT, { configured: [ADDRESS] }), adapter(ACME, NAT, { declared: ['192.0.2.0/24'] })]
    expect(usersOf(sceneOf([...rivals, adapter(ZENITH, NAT, { leased: [ADDRESS] })]))).toEqual([[ZENITH]])
    const declaring = [ACME, HOME].map(id => adapter(id, LAN, { declared: [ADDRESS] }))
    expect(usersOf(sceneOf(declaring))).toEqual([[HOME]])
  })

  it('of a host is protected where the hosts are', () => {
    const scene = sceneOf([adapter(ACME, LAN, { declared: ['192.0.2.2'] })])
    expect(['192.0.2.1', '192.0.2.2', '198.51.100.2'].map(each => usersOf(scene, each))).toEqual([
      [[HOME]],
      [[HOME]],
      [],
    ])
  })

  it('cannot be declared by another project, which may keep what it has', () => {
    const [first, second] = [ACME, ZENITH].map(id => adapter(id, LAN, { declared: [ADDRESS] })) as [
      SceneAdapter,
      SceneAdapter,
    ]
    expect(() => checkOwners(sceneOf([first]), second)).toThrow('belongs to another project')
    expect(() => checkOwners(sceneOf([first]), { ...second, networkId: DMZ.id })).not.toThrow()
    expect(() => checkOwners(sceneOf([first, second]), second)).not.toThrow()
  })
})

describe('an update', () => {
  const earlier = adapter(ACME, LAN)
  const newestEarlierId = newestOf([ACME, ZENITH, earlier.id, 'ffffffff-0000-8000-a000-000000000000'])
  const bound = (scene: Scene) =>
    planPorts(scene)
      .get('br-uplink')
      ?.ports.map(({ isBound }) => isBound)

  it('binds only later adapters, and those for which an administrator asks', () => {
    const adapters = [earlier, adapter(ACME, LAN), adapter(ACME, LAN, { allowMacSpoofing: true })]
    expect(bound(sceneOf(adapters, { newestEarlierId: undefined }))).toEqual([false, false, false])
    expect(bound(sceneOf(adapters, { newestEarlierId }))).toEqual([false, true, false])
    expect(bound(sceneOf([{ ...earlier, allowMacSpoofing: false }], { newestEarlierId }))).toEqual([true])
  })

  it('keeps earlier adapters from the MAC addresses of other projects', () => {
    const other = adapter(ZENITH, DMZ)
    const plan = planPorts(sceneOf([earlier, other], { newestEarlierId: undefined })).get('br-uplink')
    expect(plan?.owned).toContainEqual(expect.objectContaining({ address: other.mac, projectIds: [ZENITH] }))
  })

  it('leaves earlier projects their reach, and names them', () => {
    const scene = sceneOf([adapter(ACME, NAT)], { newestEarlierId: ACME })
    expect([closedNetworks(scene), undecidedProjects(scene).map(({ id }) => id)]).toEqual([[], [ACME]])
  })
})

describe('a guest that keeps a removed adapter', () => {
  const kept = adapter(ACME, NAT, { allowMacSpoofing: true })
  const ports = [{ bridge: bridgeOf(NAT.id), number: 1, vlan: null, mac: kept.mac, vmId: kept.vmId }]
  const scene = sceneOf([kept], { adapters: [], ports })

  it('is still checked', () => {
    expect(planPorts(scene).get(bridgeOf(NAT.id))?.ports).toMatchObject([{ isBound: true, projectId: ACME }])
    expect(closedNetworks(scene)).toMatchObject([{ openings: [] }])
  })
})

it('a shared NAT network is open to the guests of the default project, and closed up to a public subnet of the host', () => {
  const own = adapter(HOME, NAT)
  const scene = sceneOf([own, adapter(ACME, NAT)])
  expect(closedNetworks(scene)).toMatchObject([
    { openings: [{ senders: { by: 'mac', addresses: [own.mac] }, subnets: [EVERYWHERE] }] },
  ])
  expect(closedSubnets(scene)).toContain('192.0.2.0/24')
})

it.each<[number, Pressure, Pressure]>([
  [690, 'normal', 'normal'],
  [700, 'normal', 'tight'],
  [650, 'tight', 'tight'],
  [590, 'tight', 'normal'],
  [850, 'normal', 'full'],
  [820, 'full', 'full'],
  [790, 'full', 'tight'],
])('%i of 1,000 connections change the pressure from %s to %s', (count, before, pressure) => {
  expect(sharesOf({ count, max: 1000 }, 3, before)).toEqual({ pressure, share: 125, smallShare: 15 })
})
