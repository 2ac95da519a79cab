import { openRecords } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { isSameValue } from '../../../core/kinds/unknown-fields.ts'
import { evictionOf, union } from '../guard/guard.rules.ts'
import type { LostStorageContext } from './lost-storage.context.ts'
import { lossRecord, type StorageLoss } from './lost-storage.kind.ts'
import { dueAt, judgeReset, lossStatus, workingVmsObstacle } from './lost-storage.rules.ts'
import { createStalls, type Stall } from './stalls.ts'

const idsOf = (vms: readonly { id: string }[]) => vms.map(({ id }) => id)

/**
 * The part of the host that has lost a pool: it reports the VMs, has the guard kill those that another host offers to
 * run, and releases them. Returns one round of that, which resolves with whether another one has to follow.
 */
export function createRelease(context: LostStorageContext): () => Promise<boolean> {
  const { core, guard, times, vms } = context
  const { hostId } = core
  const records = openRecords(core.store, lossRecord)
  const findStalls = createStalls(context)
  /** Until when a reset waits for each VM that is migrated away. Each gets one attempt. */
  const evacuations = new Map<string, number>()

  /** The VMs that have outlasted an eviction, because they have pending writes. */
  const stuck = new Set<string>()

  const evacuate = (vmId: string) => {
    if (evacuations.has(vmId)) return
    evacuations.set(vmId, guard.now() + times.lostPool.evacuateMs)
    void vms()
      .evacuate(vmId)
      .catch(error => core.log.warn({ err: error, vm: vmId }, 'a VM cannot be migrated before its host is reset'))
      .then(() => evacuations.has(vmId) && evacuations.set(vmId, 0))
  }

  /** Only a reset discards pending writes. It ends all VMs, so the working ones leave first once it proves necessary. */
  const prepareReset = (due: readonly Stall[], stalls: readonly Stall[], isNecessary: boolean) => {
    const members = context.members()
    const others = members.flatMap(({ id }) => (id === hostId ? [] : (context.losses.get(id) ?? [])))
    const resets = new Map(others.flatMap(({ id, value }) => (value.survivorId ? [[id, value.survivorId]] : [])))
    const offerIds = due.flatMap(({ id }) => context.offersFor(id))
    const verdict = judgeReset(
      { members, watch: context.watch(), isInContact: context.isInContact, offerIds, resets },
      { hostId, now: guard.now() },
      times,
    )
    if ('obstacle' in verdict) return verdict

    const lostIds = idsOf(due.flatMap(({ pools }) => pools))
    const hung = idsOf(stalls.filter(({ pools }) => pools.some(({ id }) => lostIds.includes(id))))
    const working = idsOf(context.fencing.ownVms()?.filter(({ id, isOn }) => isOn && !hung.includes(id)) ?? [])
    if (isNecessary) working.forEach(evacuate)
    const isAwaited = (id: string) =>
      context.response() !== 'aggressive' || guard.now() < (evacuations.get(id) ?? Number.POSITIVE_INFINITY)
    const awaited = vms().stillOn(hostId, working.filter(isAwaited))
    return awaited.length === 0 ? verdict : { obstacle: workingVmsObstacle(awaited.map(({ name }) => name)) }
  }

  /** Of two hosts that decide on a reset at the same time, one fails here, and then sees the decision of the other. */
  const othersUnchanged = () =>
    idsOf(context.members())
      .filter(id => id !== hostId)
      .map(id => records.unchanged(id, context.losses.get(id)?.revision ?? 0))

  /** When each VM was first found in the stored list of evicted ones, which keeps it from starting. */
  let barredAt = new Map<string, number>()

  return async () => {
    const stored = await records.get(hostId)
    const { evictedIds = [], releasedIds = [], survivorId = null } = stored?.value ?? {}
    const stalls = await findStalls(evictedIds)
    const [now, { evicted, fencing }, last] = [guard.now(), guard.state(), evictionOf(guard.order())]
    // A fencing ends with a reset, or with all protected VMs off.
    if (stalls === undefined || fencing !== undefined) return true
    barredAt = new Map(evictedIds.map(id => [id, barredAt.get(id) ?? now]))
    const isEvicting = last !== undefined && now < last.until + times.tickMs
    const stalled = stalls.filter(({ isProtected }) => isProtected)
    if (stalled.length === 0) {
      evacuations.clear()
      stuck.clear()
      if (stored !== undefined && !isEvicting) await records.delete(hostId, stored.revision)
      return stored !== undefined
    }

    // What the guard has found before a VM was barred says nothing about it now.
    const wasTried = (id: string) =>
      last?.vmIds.includes(id) === true && last.until - times.lostPool.evictMs >= (barredAt.get(id) ?? now + 1)
    const isGone = (id: string) => wasTried(id) && evicted?.until === last?.until && evicted?.vmIds.includes(id)
    const released = stalled.filter(({ id }) => releasedIds.includes(id) || (isGone(id) && vms().isIdle(id)))
    const isDue = ({ isOn, lostAt, offeredAt }: Stall) =>
      !isOn || (offeredAt !== undefined && now >= dueAt(lostAt, offeredAt, times))
    const due = stalled.filter(vm => !released.includes(vm) && isDue(vm))
    for (const { id } of due) if (!isEvicting && wasTried(id) && !isGone(id)) stuck.add(id)
    const offered = due.filter(({ id, isOn, offeredAt }) => offeredAt !== undefined && (isOn || stuck.has(id)))
    const isStuck = offered.some(({ id }) => stuck.has(id))
    const reset: { survivorId?: string; obstacle?: string } =
      offered.length > 0 ? prepareReset(offered, stalls, isStuck) : {}
    const next: StorageLoss = {
      generation: context.generation(),
      vmIds: idsOf(stalled),
      evictedIds: union(
        evictedIds.filter(id => isEvicting || idsOf(stalled).includes(id)),
        idsOf(due),
      ),
      releasedIds: idsOf(released),
      survivorId: isEvicting ? survivorId : (reset.survivorId ?? null),
      status: lossStatus({
        poolNames: union(stalled.flatMap(({ pools }) => pools.map(({ name }) => name))),
        isOffered: stalled.some(({ offeredAt }) => offeredAt !== undefined),
        obstacle: isStuck ? reset.obstacle : undefined,
      }),
    }
    // The guard only acts on what is stored. The change of the record begins the next round.
    if (!isSameValue(stored?.value, next)) {
      const conditions = next.survivorId === null || next.survivorId === survivorId ? [] : othersUnchanged()
      await transact(core.store, [records.putting(hostId, next, stored?.revision ?? 0), ...conditions])
      return true
    }

    const isWorthTrying = ({ id, isOn }: Stall) =>
      survivorId !== null || !isOn || !wasTried(id) || now >= (last?.until ?? 0) + times.lostPool.retryMs
    if (!isEvicting && due.some(isWorthTrying)) {
      const { evictMs } = times.lostPool
      const fenceAt = survivorId === null ? undefined : now + evictMs / 2
      context.fencing.evict({ vmIds: idsOf(due), until: now + evictMs, fenceAt })
    }
    return true
  }
}
