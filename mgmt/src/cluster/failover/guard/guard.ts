import { randomUUID } from 'node:crypto'
import { setTimeout as delay } from 'node:timers/promises'
import type { Lease } from '../../../model/members/failover.schema.ts'
import { type Times, takeOverDelay } from '../failover.rules.ts'
import {
  binds,
  type Draft,
  evictionOf,
  type FoundLease,
  type GuardState,
  isExpired,
  isForfeited,
  isOverdue,
  mayBeTakenUnmarked,
  type Order,
  type Term,
  union,
} from './guard.rules.ts'

/** The host, as the guard acts on it. Nothing here may wait for a disk, the network, libvirt or the service. */
export interface GuardedHost {
  /** Milliseconds since boot, including time in suspend. */
  now(): number
  /** Whether one of these VMs has a process. */
  hasAny(vmIds: readonly string[]): boolean
  /** Pauses the VMs. True once none of them runs, and none has a write that its storage may still receive. */
  pause(vmIds: readonly string[]): boolean
  resume(vmIds: readonly string[]): void
  /** Kills those that `pause` has found at rest. They get no chance to write what they have cached. */
  kill(vmIds: readonly string[]): void
  /** The paused VMs whose disk another host has touched since. The only call that may wait for storage. */
  modified(vmIds: readonly string[]): Promise<string[]>
  readonly watchdog: { readonly timeoutMs: number; readonly isHardware: boolean; feed(): void }
  reset(): void
}

/** The guard's end of what it exchanges with the service. */
export interface GuardMailbox {
  order(): Order | undefined
  /** When the service last found its copy of the store current. */
  heartbeat(): number | undefined
  state(): GuardState
  save(state: GuardState): void
}

/** The guard's access to the store of a cluster. Each call needs quorum. */
export interface LeaseLink {
  read(cluster: string): Promise<FoundLease>
  /** Resolves with the new revision; undefined when the lease is no longer at `revision`. */
  replace(cluster: string, lease: Lease, revision: number): Promise<number | undefined>
  /** The revision of a VM's record; 0 when there is none. */
  revisionOfVm(cluster: string, vmId: string): Promise<number>
}

export type GuardLog = (level: 'info' | 'warning' | 'error' | 'critical', message: string) => void

export interface Guard {
  /** Renews and enforces the lease until `signal` is aborted. */
  run(signal: AbortSignal): Promise<void>
  /** Whether a VM that other hosts may take over is here, so that the watchdog has to stay armed. */
  isNeeded(): boolean
}

type Renewal = Extract<Order, { action: 'renew' }>

const textOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

/** Starts `work` unless it is still under way, and does not wait: a request without a response must not delay a pause. */
function oneAtATime(work: () => Promise<void>): () => void {
  let isBusy = false
  return () => {
    if (isBusy) return
    isBusy = true
    void work().finally(() => {
      isBusy = false
    })
  }
}

/**
 * The guard renews the lease of its host, and pauses the protected VMs when it cannot. It feeds the watchdog only while
 * the lease is valid or the VMs are at rest, so a VM never runs twice even if the guard itself fails at any point.
 */
export function createGuard(parts: {
  host: GuardedHost
  mailbox: GuardMailbox
  link: LeaseLink
  times: Times
  log: GuardLog
}): Guard {
  const { host, mailbox, link, times, log } = parts
  let state = mailbox.state()
  /** Unknown after any failure: the next attempt begins with a read, and so starts no term without quorum. */
  let stored: { cluster: string; revision: number } | undefined
  let isSaved = true
  let restlessSince: number | undefined
  /** When the service last gave an order, or the guard started. */
  let orderedAt = host.now()

  /** A guard that starts from an older state is only more cautious, so these changes can be saved later. */
  const update = (change: GuardState) => {
    state = { ...state, ...change }
    try {
      mailbox.save(state)
      isSaved = true
    } catch (error) {
      if (isSaved) log('warning', `the state of the guard cannot be saved: ${textOf(error)}`)
      isSaved = false
    }
  }

  /** For a term that binds the host further. Throws unless the next guard would know it too. */
  const commit = (term: Term) => {
    mailbox.save({ ...state, term })
    state = { ...state, term }
  }

  const fence = ({ vmIds }: Term, reason: string) => {
    log('error', `${reason}: killing the protected VMs`)
    update({ fencing: { id: randomUUID(), vmIds } })
  }

  /** Returns the VMs that have to stay paused for the current eviction. */
  const evict = (): readonly string[] => {
    const eviction = evictionOf(mailbox.order())
    if (eviction === undefined || host.now() >= eviction.until) return []
    const { until, fenceAt = until } = eviction
    const { left = [], gone = [] } = Object.groupBy(eviction.vmIds, id => (host.hasAny([id]) ? 'left' : 'gone'))
    if (left.length > 0 && state.evicted?.until !== until)
      log('warning', `killing VMs that have lost their storage: ${left.join(', ')}`)
    update({ evicted: { until, vmIds: gone }, ...(left.length > 0 && { paused: union(state.paused ?? [], left) }) })
    // The next guard would not know that it has to resume them.
    if (!isSaved) return []
    if (left.length > 0 && state.term !== undefined && host.now() >= fenceAt)
      fence(state.term, 'this host has lost its storage')
    host.pause(left)
    host.kill(left)
    return left
  }

  /** While the lease is valid, only VMs that are being evicted stay paused. */
  const resumeOthers = () => {
    let evicting: readonly string[] = []
    try {
      evicting = evict()
    } catch (error) {
      log('warning', `VMs that have lost their storage cannot be killed: ${textOf(error)}`)
    }
    const others = state.paused?.filter(id => !evicting.includes(id)) ?? []
    if (others.length === 0) return
    host.resume(others)
    update({ paused: evicting.length > 0 ? evicting : undefined })
    if (host.hasAny(others)) log('info', 'the lease of this host is valid: its paused VMs may run again')
  }

  /** True when no VM can write that other hosts may have taken over by the time the watchdog fires. */
  const secure = (): boolean => {
    const { term, fencing, paused } = state
    const mustRest = term !== undefined && (fencing !== undefined || isExpired(term, host.now(), times))
    if (term === undefined || !(mustRest || isOverdue(term, host.now(), times))) {
      resumeOthers()
      return true
    }
    if (paused === undefined && fencing === undefined)
      log('error', `the lease of this host ${mustRest ? 'has expired' : 'is overdue'}: pausing its protected VMs`)
    if (term.vmIds.some(id => !paused?.includes(id))) update({ paused: union(paused ?? [], term.vmIds) })
    // Until the term expires, a takeover needs storage that rejects the pending writes.
    if (!host.pause(term.vmIds)) return !mustRest
    if (fencing !== undefined) host.kill(term.vmIds)
    return true
  }

  /** A paused QEMU keeps its locks on NFS 4, so the host that has taken a VM over cannot start it, and touches its disks. */
  const releaseLocks = async () => {
    const { paused } = state
    if (paused === undefined || restlessSince !== undefined) return
    const wanted = await host.modified(paused)
    if (wanted.length === 0) return
    log('error', `another host is starting a paused VM: killing ${wanted.join(', ')}`)
    host.kill(wanted)
  }

  const enforce = () => {
    try {
      if (secure()) {
        restlessSince = undefined
        return host.watchdog.feed()
      }
    } catch (error) {
      if (restlessSince === undefined) log('error', `the lease cannot be enforced: ${textOf(error)}`)
    }
    restlessSince ??= host.now()
    if (host.now() - restlessSince < times.drainMs) return
    log('critical', 'a protected VM cannot be paused, or its storage does not respond: resetting this host')
    host.reset()
  }

  /** Extends the term to the VMs of a lease before that is sent. Returns the lease as it may be sent. */
  const commitTo = ({ lease, cluster }: Renewal, revision: number): Draft => {
    const { term } = state
    const isKnown = (id: string) => term?.vmIds.includes(id) === true
    if (!binds(lease) || lease.vmIds.every(isKnown)) return lease
    // A VM that joined an expired term would be paused at once. The next renewal adds it.
    if (term !== undefined && (state.fencing !== undefined || isExpired(term, host.now(), times)))
      return { ...lease, vmIds: lease.vmIds.filter(isKnown) }
    const vmIds = union(term?.vmIds ?? [], lease.vmIds)
    commit({ since: host.now(), cluster, revision, ...term, vmIds })
    return lease
  }

  /** After a renewal, no takeover can follow. One before it has changed or deleted the record of the VM. */
  const wasTakenOver = async (term: Term): Promise<boolean> => {
    for (const id of term.vmIds.filter(id => host.hasAny([id]))) {
      const revision = await link.revisionOfVm(term.cluster, id)
      if (revision === 0 || revision > term.revision) return true
    }
    return false
  }

  const silenceOfService = () => host.now() - Math.max(mailbox.heartbeat() ?? orderedAt, orderedAt)

  const renew = async (order: Renewal): Promise<void> => {
    const { cluster } = order
    const { term, fencing } = state
    if (fencing !== undefined && (order.afterFencing !== fencing.id || host.hasAny(fencing.vmIds))) return
    const { timeoutMs, isHardware } = host.watchdog
    const takeOverMs = takeOverDelay(timeoutMs, times)
    // A renewal gives the host its storage back, and libvirt may still be starting a VM that has failed over.
    if (fencing !== undefined && term?.pausesEarly && host.now() < term.since + takeOverMs) return
    /** The VMs of this term may still be here. */
    const current = fencing === undefined ? term : undefined
    // Renewals would keep other hosts from restarting VMs that this one cannot start. After a failed one, the
    // service is silent anyway.
    const isAbandoned = stored !== undefined && silenceOfService() >= times.abandonMs
    if (current !== undefined && isAbandoned && !host.hasAny(current.vmIds))
      return fence(current, 'the management service is down, and its VMs are off')

    let revision = stored?.cluster === cluster ? stored.revision : undefined
    stored = undefined
    if (revision === undefined) {
      const found = await link.read(cluster)
      if (current !== undefined && isForfeited(current, { ...found, cluster }, host.now(), times))
        return fence(current, 'this host was fenced')
      revision = found.revision
    }
    const draft = commitTo(order, revision)
    const { pausesEarly } = draft
    if (pausesEarly && state.term !== undefined && !state.term.pausesEarly) commit({ ...state.term, pausesEarly })
    const sentAt = host.now()
    const guard = {
      orderId: order.id,
      sentAt,
      takeOverMs,
      hasHardwareWatchdog: isHardware,
      isUnattended: silenceOfService() >= times.startMs,
    }
    const next = await link.replace(cluster, { ...draft, turn: randomUUID(), guard }, revision)
    if (next === undefined) throw new Error('the lease was changed in the meantime')
    if (current !== undefined && mayBeTakenUnmarked(current, host.now(), times) && (await wasTakenOver(current)))
      return fence(current, 'another host has taken over a VM')
    // An eviction has given up the lease in the meantime.
    if (state.fencing !== fencing) return
    stored = { cluster, revision: next }
    update({
      term: binds(draft) ? { since: sentAt, vmIds: draft.vmIds, cluster, revision: next, pausesEarly } : undefined,
      fencing: undefined,
      fulfilled: order.id,
    })
  }

  const end = ({ id, hasLeftInOrder }: Extract<Order, { action: 'end' }>) => {
    const { term, fencing } = state
    if (term !== undefined && fencing === undefined && (!hasLeftInOrder || isExpired(term, host.now(), times)))
      fence(term, 'this host is no longer a member of its cluster')
    else if (state.fulfilled !== id && !host.hasAny(fencing?.vmIds ?? [])) update({ term: undefined, fulfilled: id })
  }

  return {
    isNeeded: () => host.hasAny(state.term?.vmIds ?? []),

    async run(signal) {
      let orderId: string | undefined
      let dueAt = 0
      let isFailing = false
      const follow = async () => {
        const order = mailbox.order()
        if (order === undefined || (order.id === orderId && host.now() < dueAt)) return
        if (order.id !== orderId) orderedAt = host.now()
        orderId = order.id
        dueAt = host.now() + times.renewMs - times.tickMs / 2
        await (order.action === 'renew' ? renew(order) : end(order))
        isFailing = false
      }
      const failed = (error: unknown) => {
        if (!isFailing) log('warning', `the lease of this host could not be renewed: ${textOf(error)}`)
        isFailing = true
        dueAt = host.now() + times.tickMs
      }
      const renewing = oneAtATime(() => follow().catch(failed))
      // Without access to the storage, its locks expire.
      const releasing = oneAtATime(() =>
        releaseLocks()
          .catch(() => {})
          .then(() => delay(times.tickMs)),
      )
      while (!signal.aborted) {
        enforce()
        if (!isSaved) update({})
        renewing()
        if (state.paused !== undefined) releasing()
        // A VM that was starting when the lease expired is paused before its guest has left the firmware.
        await delay(state.paused === undefined ? times.tickMs : times.tickMs / 2)
      }
    },
  }
}
