import type { NetworkConfig } from '../network.schema.ts'
import { isBoundHere } from '../overlay/migration/binding.rules.ts'
import type { Adapter } from '../overlay/overlay.rules.ts'
import { isTunnelled } from '../type.rules.ts'
import { type Candidate, canFilter, decidingOf, type Group, membershipIn, onlyAllowingOf } from './membership.rules.ts'
import type { SecurityGroupConfig } from './security-group.schema.ts'

/** What the security groups of the cluster require of one host. Pure. */

export interface VmAdapter extends Adapter, Candidate {
  readonly connected: boolean
}

/** A bridged or NAT network, as far as OVN carries it: between its bridge and the filtered adapters of this host. */
export interface Segment {
  readonly id: string
  readonly bridge: string
  readonly vlan: number | null
  readonly ports: readonly Adapter[]
}

export interface PolicyGroup extends Pick<SecurityGroupConfig, 'mode' | 'rules' | 'mandatory'> {
  readonly id: string
  /** The adapters on this host for which its rules count. */
  readonly portIds: readonly string[]
  /** Those for which only its rules that allow count. */
  readonly allowedPortIds?: readonly string[]
  /** Of its members on all hosts. */
  readonly addresses: readonly string[]
}

export interface Policy {
  readonly groups: readonly PolicyGroup[]
  readonly segments: readonly Segment[]
}

export interface Surroundings {
  /** The networks that this host has. */
  readonly networks: readonly { id: string; bridge: string; config: NetworkConfig }[]
  /** Ids of the adapters that are plugged into OVN's bridge. One that has left its groups needs its port until it is moved. */
  readonly plugged: ReadonlySet<string>
  isHere(hostId: string): boolean
  /** The addresses that DHCP has assigned. */
  leasedTo(adapter: Adapter): readonly string[]
}

/** The addresses by which rules recognise an adapter. */
export function addressesOf(adapter: Adapter, leasedTo: Surroundings['leasedTo']): string[] {
  const declared = (adapter.addresses ?? []).filter(each => !adapter.ignored?.some(({ address }) => address === each))
  return [...new Set([...leasedTo(adapter), ...declared])]
}

/** Undefined when the host needs no OVN for it. With any group it does, so that members can start and arrive at once. */
export function planPolicy(
  groups: readonly Group[],
  adapters: readonly VmAdapter[],
  { networks, plugged, isHere, leasedTo }: Surroundings,
): Policy | undefined {
  const planned = new Map(
    groups.map(({ id }) => [
      id,
      { portIds: [] as string[], allowedPortIds: [] as string[], addresses: new Set<string>() },
    ]),
  )
  const filtered: Adapter[] = []
  const groupsOfVm = membershipIn(groups)
  // The NAT networks of other hosts are not among them: their addresses mean other VMs here.
  const known = new Set(networks.map(({ id }) => id))
  for (const adapter of adapters.filter(({ networkId }) => known.has(networkId))) {
    const own = groupsOfVm(adapter)
    for (const { id } of own) for (const each of addressesOf(adapter, leasedTo)) planned.get(id)?.addresses.add(each)
    if (!isBoundHere(adapter, isHere)) continue
    for (const { id } of decidingOf(own)) planned.get(id)?.portIds.push(adapter.id)
    for (const { id } of onlyAllowingOf(own)) planned.get(id)?.allowedPortIds.push(adapter.id)
    if (own.length > 0 || plugged.has(adapter.id)) filtered.push(adapter)
  }
  const byNetwork = Map.groupBy(filtered, ({ networkId }) => networkId)
  const segments = networks.flatMap(({ id, bridge, config }): Segment[] => {
    const ports = byNetwork.get(id) ?? []
    if (isTunnelled(config) || !canFilter(config) || ports.length === 0) return []
    return [{ id, bridge, vlan: config.type === 'bridged' ? config.vlan : null, ports }]
  })
  if (groups.length === 0 && segments.length === 0) return undefined
  return {
    segments,
    groups: groups.map(({ id, config: { mode, rules, mandatory } }) => {
      const { portIds = [], allowedPortIds = [], addresses = [] } = planned.get(id) ?? {}
      return { id, mode, rules, mandatory, portIds, allowedPortIds, addresses: [...addresses] }
    }),
  }
}
