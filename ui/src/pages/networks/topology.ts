import { isSameName } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { type Group, groupsOf } from '../../../../mgmt/src/network/security/membership.rules.ts'
import { byName } from '../../util/sort.ts'

/** Uplinks, the networks that they carry, and the VMs in each, as a tree. Pure. */

type Named = { id: string; name: string }
type NetworkLike = Named & { config: { type: string; uplink?: string | undefined } }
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

export interface UplinkNode<N, V> {
  /** Null for the management uplink, which also carries the outbound traffic of NAT and overlay networks. */
  name: string | null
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
export function topologyOf<N extends NetworkLike, V extends VmLike>(
  all: { uplinks: readonly string[]; networks: readonly N[]; vms: readonly V[]; groups: readonly Group[] },
  choice: Choice,
): UplinkNode<N, V>[] {
  const text = choice.text.trim().toLowerCase()
  const isNamed = ({ name }: Named) => name.toLowerCase().includes(text)
  const nodes = new Map(all.networks.map(network => [network.id, { network, vms: [] as VmNode<V>[] }]))
  for (const vm of all.vms.toSorted(byName)) {
    const groups = groupsOf(all.groups, { vmId: vm.id, tags: vm.config.tags })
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
  // Also those that only networks name: the list of uplinks may be missing.
  const names = [null, ...all.uplinks, ...all.networks.flatMap(({ config }) => config.uplink ?? [])]
  return names
    .filter((name, index) => index === names.findIndex(other => isSameName(other, name)))
    .map(name => ({ name, networks: shown.filter(({ network }) => isSameName(network.config.uplink, name)) }))
    .filter(({ networks }) => networks.length > 0 || (text === '' && choice.group === ALL_VMS))
}
