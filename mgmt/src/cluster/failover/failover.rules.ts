/**
 * The timing of self-fencing and failover. All times are milliseconds of a monotonic clock that includes time in
 * suspend. Clocks of two hosts are never compared. Pure.
 */

export interface Times {
  /** Interval between renewals of a lease. */
  renewMs: number
  /** A VM only starts while the last renewal is not older than this. */
  startMs: number
  /** Without a renewal for this time, a host fences itself: it forces its protected VMs off. */
  endMs: number
  /** The guard kills those that still run ten seconds before this time, and resets the host now if one survives. */
  resetMs: number
  /**
   * After this time other hosts take over. The guard itself may hang: then it is started again, or the watchdog resets the
   * host, half a minute later.
   */
  takeOverMs: number
}

export const TIMES: Times = { renewMs: 10_000, startMs: 25_000, endMs: 40_000, resetMs: 70_000, takeOverMs: 130_000 }
/** Simulated hosts share a computer with tests, so they may be slow, but start within seconds. */
export const SIM_TIMES: Times = { renewMs: 1_000, startMs: 8_000, endMs: 10_000, resetMs: 15_000, takeOverMs: 20_000 }

/**
 * Whether the others have quorum without this host. If not, no host can take over its VMs, so it need not fence itself.
 */
export function hasQuorumWithout(hostId: string, members: readonly { id: string; voter: boolean }[]): boolean {
  const voters = members.filter(({ voter }) => voter)
  const others = voters.filter(({ id }) => id !== hostId).length
  return voters.length === 0 || 2 * others > voters.length
}

/** Whether the cluster has no quorum while these hosts are down. */
export function losesQuorum(
  members: readonly { id: string; voter: boolean; isSilent?: boolean | undefined }[],
  downIds: readonly string[],
): boolean {
  const voters = members.filter(({ voter }) => voter)
  const remaining = voters.filter(({ id, isSilent }) => !isSilent && !downIds.includes(id))
  return voters.length > 0 && 2 * remaining.length <= voters.length
}

/**
 * The time at which a host fences itself, if its last confirmed renewal was sent at `since`. A service that has just
 * started first gets a chance to renew the lease, as far as the guard's deadline allows.
 */
export function expiryOf(since: number, serviceStart: number | undefined, { renewMs, endMs, resetMs }: Times): number {
  const latest = since + (endMs + resetMs) / 2
  return Math.max(since + endMs, Math.min((serviceStart ?? since) + renewMs, latest))
}

/** The part of a lease that tells whether it was renewed. */
export interface SeenLease {
  readonly hostId: string
  readonly turn: string
}

/** What a host has seen of the leases of all hosts. */
export interface Watch {
  /** The last time at which the own lease was renewed. */
  readonly at: number
  /** Since when the lease of a host has not changed, by its id. */
  readonly seen: ReadonlyMap<string, { readonly turn: string; readonly since: number }>
}

/**
 * Records the leases as they are after this host has renewed its own, which took from `sentAt` to `at`. Only then is
 * its view known to be current. Time without a current view does not count against other hosts: they may have been
 * unable to renew too.
 */
export function watchLeases(
  before: Watch | undefined,
  { sentAt, at }: { sentAt: number; at: number },
  leases: readonly SeenLease[],
  { startMs }: Pick<Times, 'startMs'>,
): Watch {
  const isContinuous = before !== undefined && sentAt - before.at <= startMs
  const seen = leases.map(({ hostId, turn }) => {
    const known = isContinuous ? before.seen.get(hostId) : undefined
    return [hostId, known?.turn === turn ? known : { turn, since: at }] as const
  })
  return { at, seen: new Map(seen) }
}

/** For how long a host has not renewed its lease, as far as this one knows. */
export const silenceOf = ({ at, seen }: Watch, hostId: string): number => at - (seen.get(hostId)?.since ?? at)

/** The host that coordinates failover: the first one with a live lease. Any other host could do it too. */
export const distributorOf = (watch: Watch, { endMs }: Pick<Times, 'endMs'>): string | undefined =>
  [...watch.seen.keys()].filter(id => silenceOf(watch, id) < endMs).sort()[0]
