import type { GuardState, Order } from './guard.rules.ts'

/** The service's end of the guard, which renews and enforces the lease without the service and without libvirt. */
export interface GuardDriver {
  /** The guard's clock: milliseconds since boot, including time in suspend. */
  now(): number
  /**
   * Starts the guard if it does not run, and tells it how to reach the cluster. Throws with the reason when this host
   * cannot have one.
   */
  start(): Promise<void>
  /** The current order, which outlasts the service, but not a reboot. */
  order(): Order | undefined
  setOrder(order: Order | undefined): void
  state(): GuardState
  /** Tells the guard that the service works, and has a current copy of the store. */
  heartbeat(): void
  /** Stops a guard that has no term, and forgets its order and state. */
  stop(): Promise<void>
  /** Called when the service ends. Only a simulated guard ends with it. */
  close(): Promise<void>
}
