import type { StreamSpec } from '../core/workers/workers.ts'
import type { Reservation } from './addresses/book.rules.ts'
import type { Lease, NetworkConfig } from './network.schema.ts'
import type { Infrastructure } from './shield/shield.render.ts'

/** A network as configured on the host. `bridge` has at most 15 bytes, the kernel's limit for interface names. */
export interface NetworkSpec {
  id: string
  bridge: string
  config: NetworkConfig
}

export interface ObservedNetwork {
  up: boolean
  problem: string | null
  gateway: string | null
}

/** Configures networks on the host. `apply` is idempotent and is called again on every start. */
export interface NetworkDriver {
  /** Name of the bridge with the management uplink. */
  readonly uplinkBridge: string
  /**
   * Replaces the packet filter by the rules for these networks, atomically. Called before `apply` and after `remove`.
   */
  filter(specs: readonly NetworkSpec[]): Promise<void>
  /** Sets or restores the rules that protect these machines from guests, and the tunnels from unencrypted packets. */
  shield(infrastructure: Infrastructure): Promise<void>
  /** Makes checks of the packet filter cheaper, for as long as it runs. */
  monitorFilter?: StreamSpec['run']
  /** Keeps guests on any uplink from hiding a VLAN tag behind another one. A restart of the switch undoes it. */
  shieldUplink(): Promise<void>
  /** The IPv4 addresses of a name. */
  resolve(name: string): Promise<string[]>
  apply(spec: NetworkSpec): Promise<void>
  /** Reverts `apply`; does nothing when the network does not exist. */
  remove(spec: Pick<NetworkSpec, 'id' | 'bridge'>): Promise<void>
  observe(spec: NetworkSpec): Promise<ObservedNetwork>
  leases(spec: Pick<NetworkSpec, 'id'>): Promise<Lease[]>
  /** Keeps the DHCP server of a network from giving these addresses to other adapters. */
  reserve(networkId: string, reservations: readonly Reservation[]): Promise<void>
  /** Calls `onChange` when leases may have changed, until aborted. Resolves when it is watching. */
  watchLeases(onChange: () => void, signal: AbortSignal): Promise<void>
  /** Our bridges on the host, to find those without a record. */
  listBridges(): Promise<Pick<NetworkSpec, 'id' | 'bridge'>[]>
  /** Rejects when the uplink's bridge does not work, so that neither the host nor its VMs are reachable. Cheap. */
  check(): Promise<void>
  /** Subnets of the host's own addresses (`192.168.1.5/24`), which networks must not overlap. */
  hostSubnets(): Promise<string[]>
}
