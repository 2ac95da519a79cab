import { contains, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { HostNetwork, HostNetworkConfig, HostNetworkPurpose, Uplink } from './host-network.schema.ts'

/** Questions about a configuration of uplinks and host networks. Pure. */

export const NO_HOST_NETWORKS: HostNetworkConfig = { uplinks: [], networks: [] }
export const STANDARD_MTU = 1500

export const isEmpty = ({ uplinks, networks }: HostNetworkConfig): boolean => uplinks.length + networks.length === 0

/** Names are case-insensitive. Null and undefined stand for the management uplink. */
export const isSameName = (a: string | null | undefined, b: string | null | undefined): boolean =>
  a?.toLowerCase() === b?.toLowerCase()

export const named = <T extends { name: string }>(items: readonly T[], name: string | null | undefined) =>
  items.find(item => isSameName(item.name, name))

export const interfacesOf = ({ hosts }: Uplink, hostId: string): string[] =>
  hosts.find(host => host.hostId === hostId)?.interfaces ?? []

export const addressOf = ({ hosts }: HostNetwork, hostId: string): string | undefined =>
  hosts.find(host => host.hostId === hostId)?.address

/** The subnets that hosts reach through a network. */
export const destinationsOf = ({ subnet, routes = [] }: Pick<HostNetwork, 'subnet' | 'routes'>): string[] => [
  subnet,
  ...routes.map(({ destination }) => destination),
]

export const routeTo = ({ routes }: HostNetwork, address: string) =>
  routes?.find(({ destination }) => contains(parseSubnet(destination), parseAddress(address)))

/** The destinations of routes, each with its owner for error messages. */
export const routedSubnetsOf = (networks: readonly HostNetwork[]) =>
  networks.flatMap(({ name, routes = [] }) =>
    routes.map(({ destination }) => ({ subnet: destination, by: `a route of the host network "${name}"` })),
  )

/** The addresses of a peer in the networks with a purpose that both hosts are connected to. */
export function pathsBetween(
  { networks }: HostNetworkConfig,
  hostId: string,
  peerId: string,
  purpose: HostNetworkPurpose,
): { network: string; address: string }[] {
  return networks.flatMap(network => {
    const address = addressOf(network, peerId)
    const isShared = address !== undefined && addressOf(network, hostId) !== undefined
    return isShared && network.purposes.includes(purpose) ? [{ network: network.name, address }] : []
  })
}

/** Without the entries of hosts that have left the cluster. */
export function ofHosts({ uplinks, networks }: HostNetworkConfig, hostIds: readonly string[]): HostNetworkConfig {
  const isMember = ({ hostId }: { hostId: string }) => hostIds.includes(hostId)
  return {
    uplinks: uplinks.map(uplink => ({ ...uplink, hosts: uplink.hosts.filter(isMember) })),
    networks: networks.map(network => ({ ...network, hosts: network.hosts.filter(isMember) })),
  }
}

/** The title of a pending change. */
export function changeTitle(before: HostNetworkConfig, after: HostNetworkConfig): string {
  const onlyIn = (a: HostNetworkConfig, b: HostNetworkConfig) => {
    const others = new Set([...b.uplinks, ...b.networks].map(item => JSON.stringify(item)))
    return [...a.uplinks, ...a.networks].filter(item => !others.has(JSON.stringify(item))).map(({ name }) => name)
  }
  const names = [...new Set([...onlyIn(after, before), ...onlyIn(before, after)])].join(', ')
  return `Host network change${names === '' ? '' : ` (${names})`}`
}
