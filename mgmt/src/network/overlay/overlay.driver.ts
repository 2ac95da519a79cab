import type { PlannedRouter } from '../routers/routing.plan.ts'
import type { Policy } from '../security/policy.rules.ts'
import type { Layer2Network } from './layer2/layer2.rules.ts'
import type { OverlayNetwork } from './ovn.render.ts'
import type { Standby } from './virtual/virtual.rules.ts'

/** Another host of the cluster. */
export interface OverlayPeer {
  readonly hostId: string
  /** Undefined until that host has an overlay network too. */
  readonly publicKey: string | undefined
  /** Undefined while it is unknown. */
  readonly address: string | undefined
}

/** Everything about the overlay networks, routers and security groups of the cluster that one host needs. */
export interface OverlayState {
  readonly hostId: string
  readonly networks: readonly OverlayNetwork[]
  readonly layer2?: readonly Layer2Network[]
  readonly peers: readonly OverlayPeer[]
  readonly policy?: Policy | undefined
  readonly routers?: readonly PlannedRouter[]
  /** Whether a host is this one. */
  isHere(hostId: string): boolean
}

export interface OverlayFindings {
  /** Why no VM can be connected on this host, as part of a sentence; null when OVN works. */
  readonly failure: string | null
  /** Ids of the hosts that do not respond through their tunnel. */
  readonly unreachable: readonly string[]
}

/** Notices when a guest on this host takes over a virtual address. */
export interface AnnouncementDriver {
  /** By the `port` of a standby, the adapter that has announced its address. Empty when none does within `timeoutMs`. */
  awaitAnnouncements(timeoutMs: number): Promise<ReadonlyMap<string, string>>
  /** Asks the guests by ARP whether they have these addresses. A reply counts as an announcement. */
  askFor(standbys: readonly Standby[]): Promise<void>
}

/** Overlay networks on this host: switches that span all hosts, and encrypted tunnels between them. */
export interface OverlayDriver extends AnnouncementDriver {
  /** The key by which the other hosts recognise this one. It is created the first time. */
  publicKey(): Promise<string>
  /**
   * Reconciles this host with `state`; without networks and a policy, nothing runs. Only changes what differs, so it
   * can be called often. `isCheck` also repairs external changes.
   */
  apply(state: OverlayState, isCheck: boolean): Promise<void>
  /** Ids of the network adapters that are plugged into OVN's bridge. Costs nothing while OVN does not run. */
  plugged(): Promise<ReadonlySet<string>>
  /** Tests whether a change still gets through to the switch, and the tunnels to these hosts. Takes seconds when not. */
  observe(hostIds: readonly string[]): Promise<OverlayFindings>
  /** Resolves with true when the switch forwards the packets of a running VM's adapter, with false after `timeoutMs`. */
  awaitPort(adapterId: string, timeoutMs: number): Promise<boolean>
}
