import type { HostNetwork, HostNetworkConfig, HostNetworkRoute, Uplink } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { formatAddress, isAddress, parseAddress } from '../../../../mgmt/src/core/lib/ip.ts'
import { isSameName } from '../../../../mgmt/src/network/host-networks/host-network.rules.ts'
import { fieldErrors } from '../../api/errors.ts'

/** Form values of uplinks and host networks. The service checks everything but the format of numbers. */

export type Issues = Readonly<Record<string, string>>

export type RouteDraft = HostNetworkRoute & { key: string }

export type HostNetworkDraft = Pick<HostNetwork, 'name' | 'purposes' | 'subnet'> & {
  /** Empty for the management uplink. */
  uplink: string
  vlan: string
  mtu: string
  first: string
  last: string
  routes: readonly RouteDraft[]
  /** By host id; a host without one is not connected. */
  addresses: Readonly<Record<string, string>>
}

export type UplinkDraft = Pick<Uplink, 'name' | 'bondMode'> & {
  mtu: string
  /** By host id. */
  interfaces: Readonly<Record<string, readonly string[]>>
}

export const hostNetworkDraft = (network: HostNetwork | undefined): HostNetworkDraft => ({
  name: network?.name ?? '',
  purposes: network?.purposes ?? [],
  uplink: network?.uplink ?? '',
  vlan: String(network?.vlan ?? ''),
  mtu: String(network?.mtu ?? 1500),
  subnet: network?.subnet ?? '',
  first: network?.addressRange?.first ?? '',
  last: network?.addressRange?.last ?? '',
  routes: network?.routes?.map(route => ({ ...route, key: route.destination })) ?? [],
  addresses: Object.fromEntries(network?.hosts.map(({ hostId, address }) => [hostId, address]) ?? []),
})

export const uplinkDraft = (uplink: Uplink | undefined): UplinkDraft => ({
  name: uplink?.name ?? '',
  bondMode: uplink?.bondMode ?? 'active-backup',
  mtu: String(uplink?.mtu ?? 1500),
  interfaces: Object.fromEntries(uplink?.hosts.map(({ hostId, interfaces }) => [hostId, interfaces]) ?? []),
})

/** Addresses are often copied with their prefix length. */
const bare = (address: string) => address.trim().replace(/\/[\d.]+$/, '')

export function hostNetworkOf(draft: HostNetworkDraft): HostNetwork {
  const [first, last] = [bare(draft.first), bare(draft.last)]
  const routes = draft.routes.map(({ destination, gateway }) => ({ destination, gateway: bare(gateway) }))
  return {
    name: draft.name.trim(),
    purposes: draft.purposes,
    uplink: draft.uplink || null,
    vlan: Number(draft.vlan) || null,
    mtu: Number(draft.mtu),
    subnet: draft.subnet.trim(),
    ...(routes.length > 0 && { routes }),
    addressRange: first === '' && last === '' ? null : { first, last },
    hosts: Object.entries(draft.addresses).flatMap(([hostId, text]) =>
      bare(text) === '' ? [] : [{ hostId, address: bare(text) }],
    ),
  }
}

export const uplinkOf = ({ name, bondMode, mtu, interfaces }: UplinkDraft): Uplink => ({
  name: name.trim(),
  mtu: Number(mtu),
  bondMode,
  hosts: Object.entries(interfaces).flatMap(([hostId, names]) =>
    names.length === 0 ? [] : [{ hostId, interfaces: [...names] }],
  ),
})

export function draftIssues(draft: HostNetworkDraft | UplinkDraft): Issues {
  const name = nameProblem(draft.name.trim())
  const hasHost = 'vlan' in draft ? hostNetworkOf(draft).hosts.length > 0 : uplinkOf(draft).hosts.length > 0
  const needed = 'vlan' in draft ? 'Enter an address for at least one host.' : 'Select at least one network interface.'
  return {
    ...(name !== undefined && { name }),
    ...(!hasHost && { hosts: needed }),
    ...(!/^\d+$/.test(draft.mtu.trim()) && { mtu: 'Enter a number, such as 1500 or 9000.' }),
    ...('vlan' in draft && !/^\d*$/.test(draft.vlan.trim()) && { vlan: 'Enter one VLAN ID from 1 to 4094.' }),
    ...('vlan' in draft && draft.purposes.length === 0 && { purposes: 'Select at least one purpose.' }),
  }
}

/** Gives each host without an address the next free one of the range. */
export function filledFromRange(draft: HostNetworkDraft, hostIds: readonly string[]): HostNetworkDraft['addresses'] {
  const addresses = { ...draft.addresses }
  if (!isAddress(bare(draft.first)) || !isAddress(bare(draft.last))) return addresses
  const taken = new Set(Object.values(addresses).map(bare))
  let next = parseAddress(bare(draft.first))
  for (const hostId of hostIds.filter(id => bare(addresses[id] ?? '') === '')) {
    while (taken.has(formatAddress(next))) next += 1
    if (next <= parseAddress(bare(draft.last))) addresses[hostId] = formatAddress(next++)
  }
  return addresses
}

/** An index after the end adds the item. */
export const withNetwork = (config: HostNetworkConfig, index: number, network: HostNetwork): HostNetworkConfig => ({
  ...config,
  networks: config.networks.toSpliced(index, 1, network),
})

/** Host networks follow a renamed uplink. */
export function withUplink(config: HostNetworkConfig, index: number, uplink: Uplink): HostNetworkConfig {
  const before = config.uplinks[index]
  return {
    uplinks: config.uplinks.toSpliced(index, 1, uplink),
    networks: config.networks.map(network =>
      before !== undefined && isSameName(network.uplink, before.name) ? { ...network, uplink: uplink.name } : network,
    ),
  }
}

/** The service's messages about one item, by field. Those about the entry of a host have the host's id as their key. */
export function refusedFields(error: unknown, path: string, hosts: readonly { hostId: string }[]): Issues {
  const entries = Object.entries(fieldErrors(error)).flatMap(([at, message]) => {
    const [field = '', index] = at.split(`${path}.`)[1]?.split('.') ?? []
    return field === '' ? [] : [[field === 'hosts' ? (hosts[Number(index)]?.hostId ?? field) : field, message]]
  })
  return Object.fromEntries(entries)
}
