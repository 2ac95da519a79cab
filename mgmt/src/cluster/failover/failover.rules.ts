/**
 * The timing of self-fencing and failover. All times are milliseconds of a monotonic clock that includes time in
 * suspend. Clocks of two hosts are never compared. Pure.
 */
import type { Lease } from '../../model/members/failover.schema.ts'

export interface Times {
  /** Interval at which the guard and the service check their deadlines. */
  tickMs: number
  /** Interval between renewals of a lease. */
  renewMs: number
  /** Interval at which the service checks what its lease should contain. */
  reviewMs: number
  /** A VM only starts while the last renewal is not older than this. */
  startMs: number
  /** Without a renewal for this time, the guard pauses the protected VMs. */
  pauseMs: number
  /** Time for a VM to pause and for its storage to complete its writes. After that, the guard resets the host. */
  drainMs: number
  /** Other hosts wait this much longer than the watchdog of a host needs: clocks drift, and a reset takes time. */
  marginMs: number
  /** Without its service for this time, the guard gives up a lease whose VMs are all off. */
  abandonMs: number
  /** For a host that can be fenced through its storage, since its last renewal. */
  storage: {
    /** The guard pauses the protected VMs, which would otherwise still use the network. */
    pauseMs: number
    /** Another host revokes its access. */
    revokeMs: number
  }
  /** For a host that has lost a shared pool. */
  lostPool: {
    /** The pool has to be offline for this long. */
    offlineMs: number
    /** Another host has to offer to run a VM for at least this long. */
    offerMs: number
    /** The guard has this long to kill the VMs. */
    evictMs: number
    /** Between attempts, while the VMs wait for their storage. */
    retryMs: number
    /** An aggressive response waits this long for the live migration of the other VMs. */
    evacuateMs: number
  }
  /** Hosts whose guard has failed, so that their service renews the lease. */
  unguarded: {
    /** They have forced their VMs off after this time. */
    endMs: number
    /** The wait before their VMs are taken over. */
    takeOverMs: number
  }
}

export const TIMES: Times = {
  tickMs: 500,
  renewMs: 2_000,
  reviewMs: 5_000,
  startMs: 10_000,
  pauseMs: 20_000,
  drainMs: 8_000,
  marginMs: 5_000,
  abandonMs: 60_000,
  storage: { pauseMs: 7_000, revokeMs: 8_000 },
  lostPool: { offlineMs: 15_000, offerMs: 10_000, evictMs: 4_000, retryMs: 30_000, evacuateMs: 120_000 },
  unguarded: { endMs: 40_000, takeOverMs: 130_000 },
}
/** Simulated hosts share a computer with tests, so they may be slow, but have no watchdog to wait for. */
export const SIM_TIMES: Times = {
  ...TIMES,
  tickMs: 200,
  renewMs: 1_000,
  reviewMs: 1_000,
  startMs: 8_000,
  pauseMs: 15_000,
  lostPool: { ...TIMES.lostPool, offlineMs: 6_000, offerMs: 2_000 },
  unguarded: { endMs: 10_000, takeOverMs: 20_000 },
}

/** The wait that a guard publishes: it stops feeding its watchdog when the VMs should be paused, and are not. */
export const takeOverDelay = (watchdogMs: number, { pauseMs, marginMs }: Times): number =>
  pauseMs + watchdogMs + marginMs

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

/** The part of a lease that tells whether it was renewed, and for how long it is valid. */
export type SeenLease = Pick<Lease, 'hostId' | 'turn' | 'guard' | 'fenced'>

/** Since when this host has seen the lease of each host unchanged, by host id. */
export type Watch = ReadonlyMap<string, { readonly lease: SeenLease; readonly since: number }>

/** The host that watches, and its time. */
export interface Observer {
  readonly hostId: string
  readonly now: number
}

/**
 * Records the leases in this host's copy of the store. That is only current while its own lease changes there. Time
 * without a current view does not count against other hosts: they may have been unable to renew too.
 */
export function watchLeases(before: Watch, observer: Observer, leases: readonly SeenLease[], times: Times): Watch {
  const isContinuous = silenceOf(before, observer.hostId, observer.now) < times.pauseMs
  const turnOf = (hostId: string) => before.get(hostId)?.lease.turn
  const own = leases.find(({ hostId }) => hostId === observer.hostId)
  const startsAnew = !isContinuous && own?.turn !== turnOf(observer.hostId)
  const watch = new Map<string, { lease: SeenLease; since: number }>()
  for (const lease of leases) {
    const known = startsAnew ? undefined : before.get(lease.hostId)
    watch.set(lease.hostId, { lease, since: known?.lease.turn === lease.turn ? known.since : observer.now })
  }
  return watch
}

/** For how long a host has not renewed its lease, as far as this one knows; for ever without a lease. */
const silenceOf = (watch: Watch, hostId: string, now: number): number =>
  now - (watch.get(hostId)?.since ?? Number.NEGATIVE_INFINITY)

/** Whether a host would pause VMs without quorum. One whose lease has long been unchanged has done so, or is off. */
export function wouldPause(lease: SeenLease & Pick<Lease, 'yields'>, watch: Watch, now: number, times: Times): boolean {
  const hasChanged = watch.get(lease.hostId)?.lease.turn !== lease.turn
  return lease.yields && !lease.fenced && (hasChanged || silenceOf(watch, lease.hostId, now) < times.pauseMs)
}

/** How long a lease has to stay unchanged before its VMs may be taken over. */
export const takeOverDelayOf = ({ guard }: Pick<Lease, 'guard'>, times: Times): number =>
  guard?.takeOverMs ?? times.unguarded.takeOverMs

/** What the observer knows of the other hosts apart from their leases. */
export interface Surroundings {
  isInContact(hostId: string): boolean
  isWitness(hostId: string): boolean
}
const ALL_IN_CONTACT: Surroundings = { isInContact: () => true, isWitness: () => false }

/**
 * The hosts whose VMs are paused or off for certain, if the observer coordinates failover. That is the first host with
 * a live lease and a working service; any other host could do it too. A coordinator only gives VMs to hosts that it
 * reaches, so those that have lost it, but still have quorum, have one of their own. A witness may reach both sides.
 */
export function failedHosts(
  watch: Watch,
  { hostId, now }: Observer,
  times: Times,
  { isInContact, isWitness } = ALL_IN_CONTACT,
): string[] {
  const all = [...watch.values()]
  const failed = all.filter(({ lease, since }) => lease.fenced || now - since >= takeOverDelayOf(lease, times))
  if (failed.length === 0) return []
  const able = all
    .filter(
      ({ lease: { guard }, since }) => now - since < (guard === undefined ? times.unguarded.endMs : times.pauseMs),
    )
    .filter(({ lease }) => !lease.guard?.isUnattended && !lease.fenced)
    .map(({ lease }) => lease.hostId)
    .sort()
  const coordinator = able.find((id, index) => (id === hostId || isInContact(id)) && (index === 0 || !isWitness(id)))
  if (coordinator !== hostId || silenceOf(watch, hostId, now) >= times.pauseMs) return []
  return failed.map(({ lease }) => lease.hostId)
}
