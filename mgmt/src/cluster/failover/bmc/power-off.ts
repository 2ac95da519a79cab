import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../../core/api/errors.ts'
import { openRecords, type Revised } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import type { TaskContext } from '../../../core/tasks/task-engine.ts'
import { leaseRecord } from '../../../model/members/failover.kind.ts'
import type { StoredLease } from '../failover.store.ts'
import { type BmcContext, messageOf, openSaved } from './bmc.context.ts'
import type { BmcSession } from './bmc.driver.ts'
import type { StoredBmc } from './bmc.schema.ts'
import { bmcStore } from './bmc.store.ts'
import { BMC_TIMES, hostToFence, isInChargeOf, isUsable } from './power-fencing.rules.ts'

interface Target extends StoredLease {
  readonly name: string
  readonly bmc: Revised<StoredBmc>
}

/**
 * Fences a silent host by powering it off. Its lease becomes `fenced` only if the power has read as off, and the lease
 * has not changed since before that reading: a host that boots again starts no protected VM until it has renewed it.
 */
export function createPowerOff(context: BmcContext) {
  const { core, driver, times, signal } = context
  const leases = openRecords(core.store, leaseRecord)
  const { bmcs, powerOns } = bmcStore(core.store)
  /** The turn of a lease whose BMC has failed. More attempts could lock its user out. */
  let failedTurn: string | undefined

  const findTarget = (): Target | undefined => {
    const hostId = hostToFence(context.watch(), context.observer(), context.members(), times)
    if (hostId === undefined || !isInChargeOf(hostId, context.watch(), context.observer())) return undefined
    const [stored, bmc] = [context.leaseOf(hostId), context.bmcOf(hostId)]
    const name = context.members().find(({ id }) => id === hostId)?.name
    if (stored === undefined || bmc === undefined || name === undefined) return undefined
    const { lease } = stored
    // The watch is a tick behind the lease.
    const isSilent = lease.turn === context.watch().get(hostId)?.lease.turn && !lease.fenced
    const isDue = isSilent && lease.turn !== failedTurn && isUsable(bmc.value, lease)
    return isDue && context.hasVmsToTakeOver(hostId) ? { ...stored, name, bmc } : undefined
  }
  const isStillDue = ({ lease }: Target) => findTarget()?.lease.turn === lease.turn

  /** Commits that the lease is still silent and marked by this host. The signal ends the time to act on that. */
  const agree = async ({ lease: { hostId }, revision, bmc }: Target): Promise<AbortSignal | undefined> => {
    const [askedAt, late] = [context.observer().now, AbortSignal.timeout(BMC_TIMES.commandMs)]
    const committed = await transact(core.store, [
      leases.unchanged(hostId, revision),
      bmcs.unchanged(hostId, bmc.revision),
      bmc.value.powerOn ? powerOns.putting(hostId, {}) : powerOns.deleting(hostId),
    ])
    // A service that was stalled continues here before its timers fire.
    const isInTime = context.observer().now - askedAt < BMC_TIMES.commandMs
    return committed !== undefined && isInTime ? late : undefined
  }

  const switchOff = async (session: BmcSession, late: AbortSignal): Promise<void> => {
    // Only the power state counts: a BMC may carry out a command without responding, or refuse it because it is off.
    const refusal = await session.setPower('off', late).then(() => undefined, messageOf)
    const end = AbortSignal.timeout(BMC_TIMES.confirmMs)
    const isOff = async () => (await session.readPower(end).catch(() => undefined)) === 'off'
    if (await pollUntil(isOff, { everyMs: BMC_TIMES.pollMs, forMs: BMC_TIMES.confirmMs, signal })) return
    throw new Error(refusal ?? `The BMC did not report the power as off within ${BMC_TIMES.confirmMs / 1000} s.`)
  }

  const fence = async (target: Target, opening: Promise<BmcSession>, { log }: Pick<TaskContext, 'log'>) => {
    const { lease, revision, name, bmc } = target
    const failed = (error: unknown) => {
      failedTurn = lease.turn
      const outlook = 'Its VMs fail over when its watchdog has had time to act.'
      return Promise.reject(
        new ApiError('unavailable', `${name} could not be powered off. ${messageOf(error)} ${outlook}`),
      )
    }
    log(`${name} is not responding, and has stopped renewing its lease. Its BMC is ${bmc.value.address}`)
    const session = await opening.catch(failed)
    if (session.power !== 'off') {
      const late = isStillDue(target) ? await agree(target) : undefined
      if (late === undefined) return log(`${name} was not powered off, because the state of the cluster has changed`)
      await switchOff(session, late).catch(failed)
    }
    log(
      session.power === 'off' ? `The BMC reports that ${name} was already off` : `The BMC reports that ${name} is off`,
    )
    await leases.put(lease.hostId, { ...lease, fenced: true }, revision)
  }

  /** The commit shows that this host has quorum and a current view, and takes the job from any other host. */
  const mark = async (target: Target): Promise<Target | undefined> => {
    if (target.lease.poweringOffBy === core.hostId) return target
    const lease = { ...target.lease, poweringOffBy: core.hostId }
    const revision = await leases.put(lease.hostId, lease, target.revision)
    return revision === undefined ? undefined : { ...target, lease, revision }
  }

  const attempt = async (found: Target): Promise<void> => {
    const { hostId } = found.lease
    const target = (await context.isPlannedDown(hostId)) ? undefined : await mark(found)
    if (target === undefined) return
    const opening = openSaved(driver, target.bmc.value)
    // A failure of the BMC is only reported if the host stays silent.
    opening.catch(() => {})
    const [responds] = await Promise.all([
      context.responds(hostId, AbortSignal.timeout(BMC_TIMES.graceMs)),
      delay(BMC_TIMES.graceMs, undefined, { signal }),
    ])
    if (responds) return await delay(BMC_TIMES.retryMs, undefined, { signal })
    if (!isStillDue(target)) return
    const spec = {
      kind: 'cluster.fence',
      title: `Fence ${target.name} through its BMC`,
      requestor: 'system',
      targets: [{ kind: 'hosts' as const, id: hostId, name: target.name }],
      cancellable: false,
    }
    const { id } = await core.tasks.start(spec, task => fence(target, opening, task))
    await core.tasks.wait(id)
  }

  let busyWith: string | undefined
  return {
    isBusyWith: (hostId: string) => busyWith === hostId,
    check(): void {
      const target = busyWith === undefined ? findTarget() : undefined
      if (target === undefined) return
      busyWith = target.lease.hostId
      attempt(target)
        .catch(
          error => signal.aborted || core.log.warn({ err: error, host: target.name }, 'it could not be fenced yet'),
        )
        .finally(() => {
          busyWith = undefined
        })
    },
  }
}
