import type { StreamSpec } from '../../core/workers/workers.ts'
import type { Senders, Shares, TableUse } from './connections/connections.rules.ts'
import type { Refusal } from './ports/blocked.rules.ts'
import type { BridgePlan } from './ports/ports.plan.ts'
import type { ClosedNetwork } from './reach/reach.rules.ts'
import type { HostInterface, SwitchPort } from './scene.rules.ts'

/** Keeps the guests of a host apart. What is already in place is not written again, so all can be called often. */
export interface IsolationDriver {
  /** The ports of running VMs, and the interfaces of the host. */
  observe(): Promise<{ ports: SwitchPort[]; interfaces: HostInterface[] }>
  /** Calls `changed` whenever a port has come or gone. */
  watchPorts?(changed: () => void): StreamSpec['run']
  /** Sets or restores the checks of these bridges, each atomically, and removes those of the others. */
  checkPorts(plans: ReadonlyMap<string, BridgePlan>): Promise<void>
  refusals(bridge: string): Promise<Refusal[]>
  limitReach(networks: readonly ClosedNetwork[], closed: readonly string[]): Promise<void>
  connectionTable(): Promise<TableUse>
  limitConnections(shares: Shares, senders: Senders): Promise<void>
  /** Who has reached the limit: addresses and bridges of guests behind the host, and names of OVN's zones. */
  atLimit(): Promise<string[]>
}
