import type { HostLinkState, HostNetworkPurpose } from './host-network.schema.ts'

/** Uplinks and host networks, for other features. Reading them needs no quorum. */
export interface HostNetworkPort {
  /** The addresses of another host in the networks with this purpose that both hosts are connected to. */
  pathsTo(hostId: string, purpose: HostNetworkPurpose): { network: string; address: string }[]
  /** Whether another host responds in a host network, but not in the management network. */
  lacksManagement(hostId: string): boolean
  /** The addresses of all hosts in all host networks. */
  addresses(): string[]
  /** The subnets of all host networks, and the destinations of their routes. */
  destinations(): string[]
}

/** Uplinks, for bridged networks. */
export interface UplinkPort {
  /** The destinations of the hosts' routes, which no network for VMs may overlap. */
  routedSubnets(): { subnet: string; by: string }[]
  /** Throws `invalid_request` unless the uplink exists, and no pending change creates or deletes it. */
  requireUplink(name: string): Promise<void>
  /** On this host, at the last check. */
  uplinkState(name: string): HostLinkState | undefined
}
