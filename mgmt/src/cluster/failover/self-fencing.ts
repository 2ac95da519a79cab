import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { CopyBehindError, OutcomeUnknownError } from '../../core/store/store.ts'
import type { FailoverPort, OwnVm } from '../../vms/failover/failover.port.ts'
import { expiryOf, hasQuorumWithout, type Times } from './failover.rules.ts'
import type { Lease } from './failover.schema.ts'
import type { FailoverStore } from './failover.store.ts'
import type { GuardDriver } from './guard.driver.ts'
import type { Protections } from './protection.ts'

/**
 * Self-fencing: this host forces its protected VMs off when it cannot renew its lease. Other hosts restart them only
 * after that.
 */
export interface SelfFencing {
  /** Resolves with when the renewal was sent and confirmed. Throws without quorum. */
  renew(): Promise<{ sentAt: number; at: number }>
  /** Forces the protected VMs off once the lease has expired. To be called often, also while a renewal waits. */
  fenceIfExpired(): Promise<void>
  /** Resolves when no VM of this host is protected any more. Throws without quorum. */
  withdraw(): Promise<void>
  /** Whether VMs may start here: others have not taken them over. */
  holdsLease(): boolean
  /** Whether other hosts may restart this VM when this host goes silent. */
  covers(vmId: string): Promise<boolean>
  /** Whether the set of running VMs differs from the one in the lease. */
  isOutdated(): boolean
}

/** The VMs that other hosts may restart, and the earliest time from which they count. The guard enforces it. */
interface Term {
  readonly since: number
  readonly vmIds: readonly string[]
}

const union = (...lists: Iterable<string>[]): string[] => [...new Set(lists.flatMap(list => [...list]))]

export function createSelfFencing(options: {
  core: Pick<Core, 'hostId' | 'log'>
  store: FailoverStore
  guard: GuardDriver
  times: Times
  protections: Protections
  vms(): FailoverPort
  members(): Promise<readonly { id: string; voter: boolean }[]>
  generation(): number
  /** Why this host must keep its VMs without quorum for now. */
  whySuspended(): Promise<string | undefined>
  isShuttingDown(): boolean
}): SelfFencing {
  const { core, store, guard, times, protections, vms } = options
  const { hostId, log } = core
  /** The last lease that was confirmed while the copy of the store was current, and when it was sent. */
  let held: { lease: Lease; at: number } | undefined
  /** Only a confirmed renewal extends or ends it. */
  let term: Term | undefined
  /** VMs that ran here before the host failed, or was isolated. */
  const toResume = new Set<string>()
  /** The VMs of all leases that the others may know. */
  const leased = new Set<string>()
  let restoredAt: number | undefined
  let restoring: Promise<void> | undefined
  let guardProblem: string | null = null
  let isFencing = false
  let fencings = 0
  let isResuming = false
  let seen: readonly OwnVm[] | undefined

  /** While the hypervisor does not respond, its VMs may run. Undefined before its first response. */
  const ownVms = () => {
    try {
      seen = vms().ownVms()
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
    }
    return seen
  }
  const running = () => (ownVms() ?? []).flatMap(({ id, isOn }) => (isOn ? [id] : []))
  const runningProtected = () => running().filter(id => protections.of(id) === null)

  const setTerm = async (next: Term | undefined) => {
    await guard.arm(next && { deadline: next.since + times.resetMs, vmIds: next.vmIds })
    term = next
  }
  const isExpired = () => term !== undefined && guard.now() >= expiryOf(term.since, restoredAt, times)
  /** Whether it is certain that no other host has taken over a VM of the lease. */
  const isWithinTerm = () => term !== undefined && !isExpired()
  const holdsLease = () =>
    held !== undefined && ((!held.lease.yields && term === undefined) || guard.now() - held.at < times.startMs)

  /** The lease of the previous service, or the previous boot, still binds this one. */
  const readPrevious = async () => {
    const order = await guard.order()
    term = order && { since: order.deadline - times.resetMs, vmIds: order.vmIds }
    restoredAt = guard.now()
    const lease = await store.lease(hostId)
    for (const id of union(lease?.vmIds ?? [], term?.vmIds ?? [])) {
      toResume.add(id)
      leased.add(id)
    }
    // On any other host, a later lease may be stored than its copy of the store shows.
    if (lease?.yields === false && !hasQuorumWithout(hostId, await options.members())) held = { lease, at: 0 }
  }
  const restore = () => {
    restoring ??= readPrevious().catch(error => {
      restoring = undefined
      throw error
    })
    return restoring
  }

  /** After a confirmed renewal, this host knows which VMs others have taken over. */
  const resume = () => {
    if (toResume.size === 0 || isResuming || isFencing) return
    isResuming = true
    const [ids, before] = [[...toResume], fencings]
    vms()
      .resume(ids)
      .then(
        () => {
          if (fencings === before) for (const id of ids) toResume.delete(id)
        },
        error => log.warn({ err: error }, 'VMs that were running before this host failed cannot be restarted yet'),
      )
      .finally(() => {
        isResuming = false
      })
  }

  const fence = async (ids: readonly string[]) => {
    log.error({ vms: ids }, 'the lease of this host has expired: forcing its protected VMs off')
    fencings += 1
    for (const id of ids) toResume.add(id)
    const ended = await Promise.allSettled(ids.map(id => vms().end(id)))
    const failure = ended.find(each => each.status === 'rejected')
    // The next check tries again, and the guard does not wait for it.
    if (failure !== undefined) log.error({ err: failure.reason }, 'a protected VM cannot be forced off')
  }

  const draftLease = async (): Promise<Lease> => {
    await protections.look(ownVms() ?? [])
    const protectedIds = runningProtected()
    // Others may have taken over VMs that run here, because this host was suspended.
    if (!holdsLease() && !isWithinTerm()) for (const id of protectedIds) toResume.add(id)
    guardProblem = await guard.start().then(
      () => null,
      error => `It cannot fence itself: ${error instanceof Error ? error.message : String(error)}`,
    )
    const wanted = guardProblem === null ? union(protectedIds, toResume, await vms().arriving()) : []
    const canBeReplaced = hasQuorumWithout(hostId, await options.members())
    const suspension = canBeReplaced ? await options.whySuspended() : undefined
    return {
      format: 1,
      hostId,
      turn: newId(),
      generation: options.generation(),
      yields: canBeReplaced && suspension === undefined,
      // A VM that joined an expired term would be forced off at once. The next renewal adds it.
      vmIds: isExpired() ? wanted.filter(id => term?.vmIds.includes(id)) : wanted,
      problem: guardProblem ?? suspension ?? null,
      shuttingDown: options.isShuttingDown(),
    }
  }

  /**
   * A renewal keeps other hosts from restarting the VMs, so a host that cannot start them itself must not send one. It can
   * only when its copy of the store is current. This also keeps it from starting a term while there is no quorum.
   */
  const nextLease = async (): Promise<Lease> => {
    const lease = await draftLease()
    const on = running()
    if (lease.vmIds.length === 0 || (isWithinTerm() && [...toResume].every(id => on.includes(id)))) return lease
    await store.catchUp(hostId)
    return await draftLease()
  }

  return {
    holdsLease,

    async covers(vmId) {
      await restore()
      return leased.has(vmId)
    },

    isOutdated() {
      if (held === undefined || guardProblem !== null) return false
      const [ids, known] = [runningProtected(), held.lease.vmIds]
      return ids.length !== known.length || ids.some(id => !known.includes(id))
    },

    async renew() {
      await restore()
      const lease = await nextLease()
      const { vmIds } = lease
      const binds = lease.yields && vmIds.length > 0
      const sentAt = guard.now()
      const before = term
      // The guard is armed for a VM before the VM appears in the lease.
      if (binds && vmIds.some(id => !before?.vmIds.includes(id)))
        await setTerm({ since: before?.since ?? sentAt, vmIds: union(before?.vmIds ?? [], vmIds) })
      for (const id of vmIds) leased.add(id)
      const confirm = () => setTerm(binds ? { since: sentAt, vmIds } : undefined)
      try {
        await store.renew(lease)
      } catch (error) {
        if (error instanceof CopyBehindError && isWithinTerm()) {
          // The other hosts see the renewal, so the VMs that run here keep running.
          await confirm()
          for (const id of running()) toResume.delete(id)
        } else if (!(error instanceof OutcomeUnknownError) && term !== before) await setTerm(before)
        throw error
      }
      const at = guard.now()
      await confirm()
      held = { lease, at: sentAt }
      for (const id of leased) if (!vmIds.includes(id)) leased.delete(id)
      resume()
      return { sentAt, at }
    },

    async fenceIfExpired() {
      await restore()
      if (term === undefined) return
      guard.heartbeat().catch(error => log.warn({ err: error }, 'the fencing guard is not receiving heartbeats'))
      if (!isExpired() || isFencing) return
      // Repeated at every check: a VM may have been starting during the previous one.
      const ids = running().filter(id => term?.vmIds.includes(id))
      if (ids.length === 0) return
      isFencing = true
      try {
        await fence(ids)
      } finally {
        isFencing = false
      }
    },

    async withdraw() {
      await restore()
      if (held === undefined && term === undefined && (await store.lease(hostId)) === undefined) return
      const isMember = (await options.members()).some(({ id }) => id === hostId)
      if (term !== undefined && held === undefined && !isMember) {
        // It has lost its membership with a restart of the service. The others still have its lease, and restart the VMs.
        if (!isExpired() || ownVms() === undefined || running().some(id => term?.vmIds.includes(id))) return
        toResume.clear()
      }
      await store.remove(hostId)
      held = undefined
      await setTerm(undefined)
      await guard.stop()
      resume()
    },
  }
}
