import { isSameName } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { candidateOf, type Group, groupsOf } from '../../../../mgmt/src/network/security/membership.rules.ts'
import { byName } from '../../util/sort.ts'

/** Uplinks, the routers and networks that they carry, and the VMs in each, as a tree. Pure. */

type Named = { id: string; name: string }
type NetworkLike = Named & { config: { type: string; uplink?: string | undefined } }
type RouterLike = Named & { config: { networkIds: string[]; uplink: { networkId: string } | null } }
type VmLike = Named & { config: { tags: string[]; nics: { networkId: string; connected?: boolean | undefined }[] } }

export interface VmNode<V> {
  vm: V
  groups: Group[]
  /** False when the cables of all its adapters in this network are unplugged. */
  isConnected: boolean
}

export interface NetworkNode<N, V> {
  network: N
  vms: VmNode<V>[]
}

export interface RouterNode<N, V, R> {
  router: R
  /** The bridged network of its uplink. */
  via: N | undefined
  networks: NetworkNode<N, V>[]
}

export interface UplinkNode<N, V, R> {
  /** Null for the management uplink, which also carries the outbound traffic of NAT and overlay networks. */
  name: string | null
  /** It stands for no uplink, and has the layer-2 overlays. */
  isIsolated?: true
  routers: RouterNode<N, V, R>[]
  /** Those without a router. */
  networks: NetworkNode<N, V>[]
}

export const ALL_VMS = 'all'
export const UNFILTERED = 'none'

export interface Choice {
  /** A part of the name of a VM or a network. */
  text: string
  /** The id of a security group, `ALL_VMS` or `UNFILTERED`. */
  group: string
}

const isIn = (groups: readonly Group[], chosen: string) =>
  chosen === ALL_VMS || (chosen === UNFILTERED ? groups.length === 0 : groups.some(({ id }) => id === chosen))

/** A choice leaves out the branches that have nothing of it. */
export function topologyOf<N extends NetworkLike, V extends VmLike, R extends RouterLike>(
  all: {
    uplinks: readonly string[]
    networks: readonly N[]
    vms: readonly V[]
    groups: readonly Group[]
    routers: readonly R[]
  },
  choice: Choice,
): UplinkNode<N, V, R>[] {
  const text = choice.text.trim().toLowerCase()
  const isNamed = ({ name }: Named) => name.toLowerCase().includes(text)
  const nodes = new Map(all.networks.map(network => [network.id, { network, vms: [] as VmNode<V>[] }]))
  for (const vm of all.vms.toSorted(byName)) {
    const groups = groupsOf(all.groups, candidateOf(vm))
    if (!isIn(groups, choice.group)) continue
    for (const [networkId, nics] of Map.groupBy(vm.config.nics, nic => nic.networkId)) {
      const node = nodes.get(networkId)
      if (node === undefined || !(isNamed(vm) || isNamed(node.network))) continue
      node.vms.push({ vm, groups, isConnected: nics.some(({ connected = true }) => connected) })
    }
  }
  const shown = [...nodes.values()].filter(
    ({ network, vms }) => vms.length > 0 || (choice.group === ALL_VMS && isNamed(network)),
  )
  const routers = all.routers
    .toSorted(byName)
    .map(router => ({
      router,
      via: all.networks.find(({ id }) => id === router.config.uplink?.networkId),
      networks: shown.filter(({ network }) => router.config.networkIds.includes(network.id)),
    }))
    .filter(({ networks }) => networks.length > 0)
  const isolated = shown.filter(({ network }) => network.config.type === 'layer2')
  const direct = shown.filter(
    node => !isolated.includes(node) && !routers.some(({ networks }) => networks.includes(node)),
  )
  // Also those that only networks name: the list of uplinks may be missing.
  const names = [null, ...all.uplinks, ...all.networks.flatMap(({ config }) => config.uplink ?? [])]
  const trees = names
    .filter((name, index) => index === names.findIndex(other => isSameName(other, name)))
    .map(name => ({
      name,
      routers: routers.filter(({ via }) => isSameName(via?.config.uplink, name)),
      networks: direct.filter(({ network }) => isSameName(network.config.uplink, name)),
    }))
    .filter(tree => tree.networks.length + tree.routers.length > 0 || (text === '' && choice.group === ALL_VMS))
  return isolated.length === 0
    ? trees
    : [...trees, { name: 'No uplink', isIsolated: true, routers: [], networks: isolated }]
}
