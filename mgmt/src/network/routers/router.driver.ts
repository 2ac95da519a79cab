export interface ProbeTarget {
  /** An address of this host. */
  readonly from: string
  readonly address: string
  readonly port: number
  readonly timeoutMs: number
}

/** What routers need of a host beside OVN, which the driver of overlay networks configures. */
export interface RouterDriver {
  /** Connects a router to its uplink. The switch ends that after `seconds`, which may be `Infinity`, and when it restarts. */
  openGate(routerId: string, seconds: number): Promise<void>
  /** Does nothing when there is no such gate. */
  closeGate(routerId: string): Promise<void>
  /** Whether a backend passes a health check. Never rejects. */
  probe(target: ProbeTarget, check: { type: 'tcp' | 'udp' } | { type: 'http'; path: string }): Promise<boolean>
}
