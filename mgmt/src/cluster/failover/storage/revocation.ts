import { setTimeout as delay } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../../core/api/errors.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import type { Lease } from '../../../model/members/failover.schema.ts'
import { messageOf } from '../bmc/bmc.context.ts'
import { BMC_TIMES, hostToFence, isInChargeOf } from '../bmc/power-fencing.rules.ts'
import { type Coverage, coverageOf } from './coverage.ts'
import type { StorageFencingContext } from './storage-fencing.context.ts'
import { storageFencingStore } from './storage-fencing.store.ts'

/**
 * Fences a silent host by revoking its access to the disks of its protected VMs. Its lease becomes `fenced` only if
 * the storage has confirmed that while the lease was marked: a host with a marked lease gains no access.
 */
export function createRevocation(context: StorageFencingContext) {
  const { core, storage, times, signal } = context
  const { leases } = storageFencingStore(core.store)
  /** The turn of a lease that is left to the watchdog. */
  let failedTurn: string | undefined

  const findTarget = () => {
    const hostId = hostToFence(context.watch(), context.observer(), context.members(), times)
    const stored = hostId === undefined ? undefined : context.leaseOf(hostId)
    if (stored === undefined || hostId === core.hostId) return undefined
    const { lease } = stored
    // The watch is a tick behind the lease.
    const isSilent = lease.turn === context.watch().get(lease.hostId)?.lease.turn && !lease.fenced
    const isDue = isSilent && lease.pausesEarly && lease.turn !== failedTurn
    return isDue && context.hasVmsToTakeOver(lease.hostId) ? stored : undefined
  }

  /** Only a host that uses the pools can do it, which a witness does not. */
  const isInCharge = async ({ hostId, vmIds }: Lease) => {
    const able = new Map(context.watch())
    for (const id of able.keys()) if ((await coverageOf(context, id, vmIds)) === undefined) able.delete(id)
    return isInChargeOf(hostId, able, context.observer())
  }

  const revoke = async ({ hostId, turn, vmIds }: Lease, { keys }: Coverage, markedAt: number) => {
    const inPool = async ([poolId, revoked]: [string, readonly string[]]) => {
      const fence = await storage.fenceOf(poolId)
      if (fence === undefined) throw new Error('A pool was removed.')
      // The host may be back by now, and use these keys again.
      if (context.observer().now - markedAt >= BMC_TIMES.commandMs) throw new Error('This host was too busy.')
      await fence.revoke(revoked)
    }
    await Promise.all([...keys].map(inPool))
    if (!isDeepStrictEqual((await coverageOf(context, hostId, vmIds))?.keys, keys))
      throw new Error('The disks of its VMs were changed in the meantime.')
    // Fencing through the BMC may have added a mark of its own.
    const current = await leases.get(hostId)
    if (current?.value.turn === turn && !current.value.fenced)
      await leases.put(hostId, { ...current.value, fenced: true }, current.revision)
  }

  const fence = async (lease: Lease, coverage: Coverage, markedAt: number) => {
    const { hostId } = lease
    const name = context.members().find(({ id }) => id === hostId)?.name ?? hostId
    const spec = {
      kind: 'cluster.fence',
      title: `Fence ${name} through its storage`,
      requestor: 'system',
      targets: [{ kind: 'hosts' as const, id: hostId, name }],
      cancellable: false,
    }
    const { id } = await core.tasks.start(spec, async ({ log }: TaskContext) => {
      log(`${name} is not responding, and has stopped renewing its lease`)
      await revoke(lease, coverage, markedAt).catch(cause => {
        failedTurn = lease.turn
        const outlook = 'Its VMs fail over when its watchdog has had time to act.'
        throw new ApiError('unavailable', `${name} could not be fenced. ${messageOf(cause)} ${outlook}`, { cause })
      })
      log(`The storage has confirmed that ${name} can no longer write to the disks of its protected VMs`)
    })
    await core.tasks.wait(id)
  }

  const attempt = async (found: Lease): Promise<void> => {
    const { hostId, turn, vmIds } = found
    if (!(await isInCharge(found)) || (await context.isPlannedDown(hostId))) return
    const graceMs = times.storage.revokeMs - BMC_TIMES.silentMs
    const [responds] = await Promise.all([
      context.responds(hostId, AbortSignal.timeout(graceMs)),
      delay(graceMs, undefined, { signal }),
    ])
    if (responds) return await delay(BMC_TIMES.retryMs, undefined, { signal })
    const [coverage, target] = [await coverageOf(context, hostId, vmIds), findTarget()]
    if (coverage === undefined || target?.lease.turn !== turn) return
    const [lease, markedAt] = [{ ...target.lease, revokedBy: core.hostId }, context.observer().now]
    const mark = [leases.putting(hostId, lease, target.revision), ...coverage.steps]
    if ((await transact(core.store, mark)) !== undefined) await fence(lease, coverage, markedAt)
  }

  let isBusy = false
  return {
    /** To be called at each tick. */
    check(): void {
      const target = isBusy ? undefined : findTarget()
      if (target === undefined) return
      isBusy = true
      attempt(target.lease)
        .catch(
          error =>
            signal.aborted || core.log.warn({ err: error }, 'a host could not be fenced through its storage yet'),
        )
        .finally(() => {
          isBusy = false
        })
    },
  }
}
