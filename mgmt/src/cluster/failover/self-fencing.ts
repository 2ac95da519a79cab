import { ApiError } from '../../core/api/errors.ts'
import type { Core, FailoverPort, OwnVm } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { OutcomeUnknownError } from '../../core/store/store.ts'
import { hasQuorumWithout, type Times } from './failover.rules.ts'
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
  /** Whether others may start this VM when they do not hear of this host. */
  covers(vmId: string): Promise<boolean>
  /** Whether other VMs run than the others know. */
  isOutdated(): boolean
}

export function createSelfFencing(options: {
  core: Pick<Core, 'hostId' | 'log'>
  store: FailoverStore
  guard: GuardDriver
  times: Times
  protections: Protections
  vms(): FailoverPort
  members(): Promise<readonly { id: string; voter: boolean }[]>
  generation(): number
}): SelfFencing {
  const { core, store, guard, times, protections, vms } = options
  const { hostId, log } = core
  /** The last lease that was confirmed, and when it was sent. */
  let held: { lease: Lease; at: number } | undefined
  /** Since when others may count, if they may start VMs of this host. */
  let armedSince: number | undefined
  /** VMs that ran here before the host failed, or was cut off. */
  const toResume = new Set<string>()
  /** The VMs of all leases that the others may know. */
  const leased = new Set<string>()
  let hasRead = false
  let isFencing = false
  let isResuming = false
  let seen: readonly OwnVm[] = []

  /** While the hypervisor does not respond, its VMs may run. */
  const look = () => {
    try {
      seen = vms().ownVms()
    } catch (error) {
      if (!(error instanceof ApiError)) throw error
    }
    return seen
  }
  const protectedOn = () => look().filter(vm => vm.isOn && protections.of(vm.id) === null)
  const leasedOn = () => look().filter(({ id, isOn }) => isOn && (protections.of(id) === null || leased.has(id)))

  const arm = async (since: number) => {
    armedSince = since
    await guard.resetAt(since + times.resetMs)
  }
  const disarm = async () => {
    armedSince = undefined
    await guard.resetAt(undefined)
  }

  /** What the last service has left, or the boot before. */
  const readStored = async () => {
    if (hasRead) return
    const lease = await store.lease(hostId)
    for (const id of lease?.vmIds ?? []) {
      toResume.add(id)
      leased.add(id)
    }
    if (lease?.yields === false) held = { lease, at: 0 }
    hasRead = true
  }

  /** After a confirmed renewal, this host knows which VMs others have taken over. */
  const resume = () => {
    if (toResume.size === 0 || isResuming) return
    isResuming = true
    const ids = [...toResume]
    vms()
      .resume(ids)
      .then(
        () => ids.forEach(id => void toResume.delete(id)),
        error => log.warn({ err: error }, 'VMs that ran before this host failed are not continued yet'),
      )
      .finally(() => {
        isResuming = false
      })
  }

  const fence = async (running: readonly OwnVm[]) => {
    const ids = running.map(({ id }) => id)
    log.error({ vms: ids }, 'this host is cut off from the cluster, and ends its protected VMs')
    for (const id of ids) toResume.add(id)
    const ended = await Promise.allSettled(ids.map(id => vms().end(id)))
    const failure = ended.find(each => each.status === 'rejected')
    // The next check tries again, and the guard does not wait for it.
    if (failure !== undefined) log.error({ err: failure.reason }, 'a protected VM does not end')
  }

  const holdsLease = () => held !== undefined && (!held.lease.yields || guard.now() - held.at < times.startMs)

  return {
    holdsLease,

    async covers(vmId) {
      await readStored()
      return leased.has(vmId)
    },

    isOutdated() {
      const ids = protectedOn().map(({ id }) => id)
      const known = held?.lease.vmIds ?? []
      return held?.lease.problem === null && (ids.length !== known.length || ids.some(id => !known.includes(id)))
    },

    async renew() {
      await readStored()
      await protections.look(look())
      const running = protectedOn().map(({ id }) => id)
      // Others may have taken over VMs that run here, because this host was suspended.
      if (!holdsLease()) for (const id of running) toResume.add(id)
      const yields = hasQuorumWithout(hostId, await options.members())
      const problem = await guard.start().then(
        () => null,
        error => `It cannot reset itself: ${error instanceof Error ? error.message : String(error)}`,
      )
      const vmIds = problem === null ? [...new Set([...running, ...toResume, ...(await vms().arriving())])] : []
      const binds = yields && vmIds.length > 0
      const sentAt = guard.now()
      const wasArmed = armedSince !== undefined
      // Before others may start them, it is certain that they end here.
      if (binds && !wasArmed) await arm(sentAt)
      const generation = options.generation()
      for (const id of vmIds) leased.add(id)
      const lease: Lease = { format: 1, hostId, turn: newId(), generation, yields, vmIds, problem }
      try {
        await store.renew(lease)
      } catch (error) {
        if (!wasArmed && !(error instanceof OutcomeUnknownError)) await disarm()
        throw error
      }
      const at = guard.now()
      held = { lease, at: sentAt }
      for (const id of leased) if (!vmIds.includes(id)) leased.delete(id)
      if (binds) await arm(sentAt)
      else await disarm()
      resume()
      return { sentAt, at }
    },

    async fenceIfExpired() {
      const since = armedSince ?? (held?.lease.yields ? held.at : undefined)
      if (since === undefined || guard.now() - since < times.endMs || isFencing) return
      isFencing = true
      try {
        // One may have been starting at the last check.
        const running = leasedOn()
        if (running.length > 0) await fence(running)
        if (armedSince !== undefined && leasedOn().length === 0) await disarm()
      } finally {
        isFencing = false
      }
    },

    async withdraw() {
      if (held === undefined && (await store.lease(hostId)) === undefined) return
      await readStored()
      await store.remove(hostId)
      held = undefined
      await disarm()
      await guard.stop()
      resume()
    },
  }
}
