import type { Layout, Observed } from './layout.plan.ts'
import type { PeerRoute } from './paths/routes.plan.ts'

/** The uplinks and host networks of a host. It never adds or removes an interface of the management uplink. */
export interface HostNetworkDriver {
  /** Starts no process. */
  observe(hostId: string): Promise<Observed>
  /** Creates, changes and removes what differs from the layout. Starts no process when nothing does. */
  apply(hostId: string, layout: Layout): Promise<void>
  /** Whether an unfragmented IP packet of this size gets from a port to an address, and back. */
  ping(hostId: string, port: string, address: string, bytes: number): Promise<boolean>
  /** Whether another host responds in the network of this address, whatever `route` has set. Starts no process. */
  reaches(hostId: string, address: string): Promise<boolean>
  /** Replaces the routes to other hosts. Cheap while they stay the same. */
  route(routes: readonly PeerRoute[]): Promise<void>
}
