/** What the service and the guard tell each other, and when the guard fences its host. Pure. */

import type { Lease } from '../../../model/members/failover.schema.ts'
import type { Times } from '../failover.rules.ts'

/** The part of a lease that the service decides. */
export type Draft = Omit<Lease, 'turn' | 'guard' | 'fenced' | 'revokedBy'>

/**
 * VMs that the guard kills while the lease stays valid, because they have lost their storage. It only kills one that has
 * no pending writes. Times are those of its clock.
 */
export interface Eviction {
  readonly vmIds: readonly string[]
  /** Those that are left at this time resume. It also identifies the eviction. */
  readonly until: number
  /** If any is left at this time, the guard gives up the lease, and resets the host if it must. */
  readonly fenceAt?: number | undefined
}

export type Instruction =
  | {
      readonly action: 'renew'
      readonly lease: Draft
      /** The id of the etcd cluster. Forcing quorum starts another one. */
      readonly cluster: string
      /** The id of a fencing whose VMs the service is going to recover. */
      readonly afterFencing?: string | undefined
      readonly eviction?: Eviction | undefined
    }
  /** The host is no longer a member. Unless it has left in order, others restart the VMs of its last lease. */
  | { readonly action: 'end'; readonly hasLeftInOrder: boolean }

/** The guard follows an order until the service replaces it, also while the service is down. */
export type Order = Instruction & { readonly id: string }

/** The VMs that other hosts may take over, and the earliest time from which they count. */
export interface Term {
  readonly since: number
  readonly vmIds: readonly string[]
  readonly cluster: string
  /** Of the lease, at a time when none of the VMs had been taken over; 0 when there was none. */
  readonly revision: number
  /** Other hosts may fence this one through its storage, and take over before the term has expired. */
  readonly pausesEarly?: boolean | undefined
}

/** Outlasts the guard and the service, but not a reboot. Only the guard writes it. */
export interface GuardState {
  /** Includes a VM before any lease does. Only a confirmed renewal extends or ends it. */
  readonly term?: Term | undefined
  /** The VMs that the guard has paused. */
  readonly paused?: readonly string[] | undefined
  /** These VMs must not resume. The guard kills them, and renews again when the service has taken note of that. */
  readonly fencing?: { readonly id: string; readonly vmIds: readonly string[] } | undefined
  /** The last eviction, with those of its VMs that have no process. */
  readonly evicted?: Eviction | undefined
  /** The id of the last order that has taken effect. */
  readonly fulfilled?: string | undefined
}

/** The lease of this host as etcd has it. */
export interface FoundLease {
  /** 0 when there is none. */
  readonly revision: number
  readonly isFenced: boolean
}

export const union = (...lists: Iterable<string>[]): string[] => [...new Set(lists.flatMap(list => [...list]))]

export const evictionOf = (order: Instruction | undefined): Eviction | undefined =>
  order?.action === 'renew' ? order.eviction : undefined

/** Whether other hosts may take over VMs because of this lease. */
export const binds = ({ yields, vmIds }: Draft): boolean => yields && vmIds.length > 0

/** Whether the host of the lease has lost its protected VMs. */
export const isMarked = ({ fenced, revokedBy }: Pick<Lease, 'fenced' | 'revokedBy'>): boolean =>
  fenced === true || revokedBy !== undefined

export const isOverdue = ({ since, pausesEarly }: Term, now: number, { storage }: Times): boolean =>
  pausesEarly === true && now >= since + storage.pauseMs

export const isExpired = ({ since }: Term, now: number, { pauseMs }: Times): boolean => now >= since + pauseMs

/**
 * Whether other hosts may have taken over VMs of the term. A mark cannot be relied on when the lease was deleted with
 * the membership of the host, or when this is a cluster that has replaced the one of the term.
 */
export function isForfeited(term: Term, found: FoundLease & { cluster: string }, now: number, times: Times): boolean {
  const isLost = found.cluster !== term.cluster || (found.revision === 0 && term.revision > 0)
  return found.isFenced || (isLost && isExpired(term, now, times))
}

/** Whether so much time has passed that the VMs may have been taken over, even if the lease has no mark. */
export const mayBeTakenUnmarked = ({ since }: Term, now: number, { unguarded, marginMs }: Times): boolean =>
  now >= since + unguarded.takeOverMs - 2 * marginMs

/** Whether an instruction lets other hosts do nothing that the previous one did not. */
export function onlyNarrows(before: Instruction | undefined, next: Instruction): boolean {
  if (before?.action !== 'renew' || next.action !== 'renew') return false
  return (
    next.cluster === before.cluster &&
    (next.afterFencing === undefined || next.afterFencing === before.afterFencing) &&
    (before.lease.yields || !next.lease.yields) &&
    next.lease.vmIds.every(id => before.lease.vmIds.includes(id))
  )
}
