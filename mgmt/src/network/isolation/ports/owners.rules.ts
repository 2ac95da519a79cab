import { ApiError } from '../../../core/api/errors.ts'
import { DEFAULT_PROJECT_ID } from '../../../core/api/project-id.ts'
import { isInCidr, normalCidr } from '../../../core/lib/ip.ts'
import { isTunnelled } from '../../type.rules.ts'
import type { Scene, SceneAdapter, SceneNetwork } from '../scene.rules.ts'

/** Which project an address belongs to. Only records count, because a guest could report any address. Pure. */

/** Where addresses must be unique. Several bridged networks can be the same segment. */
export interface Segment {
  /** A bridge, or the id of a network that spans the hosts. */
  readonly switch: string
  /** Null for all. */
  readonly vlan: number | null
}

export interface Owned extends Segment {
  /** A MAC or an IP address. */
  readonly address: string
  readonly isMac: boolean
  /** Who may use it, its owner first. */
  readonly projectIds: readonly string[]
}

export function segmentOf({ id, bridge, config }: SceneNetwork): Segment {
  if (isTunnelled(config)) return { switch: id, vlan: null }
  return { switch: bridge, vlan: config.type === 'bridged' && config.trunk === undefined ? (config.vlan ?? 0) : null }
}

export const isSameSegment = (a: Segment, b: Segment): boolean =>
  a.switch === b.switch && (a.vlan === null || b.vlan === null || a.vlan === b.vlan)

const ip = (segment: Segment, address: string, ...projectIds: string[]): Owned => ({
  ...segment,
  address,
  isMac: false,
  projectIds: [...new Set(projectIds)],
})
const mac = (segment: Segment, address: string, projectId: string): Owned => ({
  ...ip({ ...segment, vlan: null }, address, projectId),
  isMac: true,
})

export function ofInfrastructure({
  interfaces,
  members,
  routers,
  networks,
}: Pick<Scene, 'interfaces' | 'members' | 'routers' | 'networks'>): Owned[] {
  const ofHosts = interfaces.flatMap(({ cidr, port, ...own }) => {
    if (port === undefined) return []
    const segment = { switch: port.bridge, vlan: port.vlan ?? 0 }
    const subnet = normalCidr(cidr) ?? cidr
    const addresses = [cidr.replace(/\/.*/, ''), ...members.filter(each => isInCidr(each, subnet))]
    return [mac(segment, own.mac, DEFAULT_PROJECT_ID), ...addresses.map(each => ip(segment, each, DEFAULT_PROJECT_ID))]
  })
  const ofRouters = routers.flatMap(({ networkId, addresses }) => {
    const network = networks.find(({ id }) => id === networkId)
    return network ? addresses.map(each => ip(segmentOf(network), each, DEFAULT_PROJECT_ID)) : []
  })
  return [...ofHosts, ...ofRouters]
}

/**
 * One entry for each known address. Of several claims the first counts: hosts and routers, then declarations, leases and
 * cloud-init; within each, the network's own project, and then the older adapter.
 *
 * Members can enter any address that is not known, also one that a guest is using. So what they enter never binds the
 * project of the network, and a subnet, which could cover a whole network, binds no one.
 */
export function ownedAddresses(scene: Scene): Owned[] {
  const networks = new Map(scene.networks.map(network => [network.id, network]))
  const placed = scene.adapters
    .flatMap(adapter => {
      const network = networks.get(adapter.networkId)
      return network ? { adapter, segment: segmentOf(network), landlord: network.projectId } : []
    })
    .sort((a, b) => (a.adapter.id < b.adapter.id ? -1 : 1))
  const isAtHome = ({ adapter, landlord }: (typeof placed)[number]) => adapter.projectId === landlord
  const ranked = [...placed.filter(isAtHome), ...placed.filter(each => !isAtHome(each))]
  const entered = (addressesOf: (adapter: SceneAdapter) => readonly string[]) =>
    ranked.flatMap(({ adapter, segment, landlord }) =>
      addressesOf(adapter).flatMap(each => (each.includes('/') ? [] : ip(segment, each, adapter.projectId, landlord))),
    )
  const claims = [
    ...ofInfrastructure(scene),
    ...placed.map(({ adapter, segment }) => mac(segment, adapter.mac, adapter.projectId)),
    ...entered(({ declared }) => declared),
    ...ranked.flatMap(({ adapter, segment }) => adapter.leased.map(each => ip(segment, each, adapter.projectId))),
    ...entered(({ configured }) => configured),
  ]
  return [...Map.groupBy(claims, each => `${each.switch} ${each.address}`).values()].flatMap(rivals =>
    rivals.filter(claim => claim === rivals.find(other => isSameSegment(claim, other))),
  )
}

/** Throws `in_use` when an adapter asks for what belongs to another project. It may keep what it has. */
export function checkOwners(
  scene: Scene,
  wanted: Pick<SceneAdapter, 'networkId' | 'mac' | 'declared' | 'projectId'>,
): void {
  const network = scene.networks.find(({ id }) => id === wanted.networkId)
  if (network === undefined) return
  const current = scene.adapters.find(
    each => each.mac === wanted.mac && each.networkId === wanted.networkId && each.projectId === wanted.projectId,
  )
  const kept = current ? [current.mac, ...current.declared] : []
  const added = [wanted.mac, ...wanted.declared].filter(each => !kept.includes(each))
  const rivals = scene.adapters.filter(({ mac, declared, leased, configured }) =>
    [[mac], declared, leased, configured].some(own => own.some(each => added.includes(each))),
  )
  const taken = ownedAddresses({ ...scene, adapters: rivals }).find(
    owned =>
      added.includes(owned.address) &&
      isSameSegment(owned, segmentOf(network)) &&
      !owned.projectIds.includes(wanted.projectId),
  )
  if (taken) throw new ApiError('in_use', `The address ${taken.address} belongs to another project. Choose another.`)
}
