/** What the guard enforces unless it is re-armed in time. */
export interface GuardOrder {
  /** By this time of `now`, the VMs are off or the host is reset. */
  readonly deadline: number
  readonly vmIds: readonly string[]
}

/**
 * The backstop of self-fencing, which works without the service and without libvirt. It restarts a service that hangs,
 * kills the VMs shortly before their deadline, and resets the host if one of them survives that.
 */
export interface GuardDriver {
  /** Milliseconds since boot, including time in suspend. */
  now(): number
  /** Starts the guard, if it does not run. Throws with the reason when this host cannot have one. */
  start(): Promise<void>
  /** Undefined disarms it. */
  arm(order: GuardOrder | undefined): Promise<void>
  /** The current order, which outlasts the service, but not a reboot. */
  order(): Promise<GuardOrder | undefined>
  /** Heartbeat: tells the guard that the service is not hung. Call it often while the guard is armed. */
  heartbeat(): Promise<void>
  stop(): Promise<void>
}
