import { setTimeout as delay } from 'node:timers/promises'
import { arrivalRecord } from '../../cluster/failover/vm-failover.kind.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { pollUntil, retry } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { StorageNotReady } from '../../storage/not-ready.rules.ts'
import { migrationStore } from '../migration/migration.store.ts'
import { startVm } from '../power/start.ts'
import type { PowerContext, VmContext } from '../vm.context.ts'
import { noteRelocation } from './restart.store.ts'
import { delayAfter, delaysBefore } from './start-order.rules.ts'

export const FAILOVER_TIMES = {
  /** A storage server releases the locks of a failed host, or ends its grace period, within this time. */
  lockedMs: 5 * 60_000,
  /** For any other error, before another host is tried. */
  failingMs: 30_000,
  retryMs: 1_000,
  pollMs: 200,
  /** How often protected VMs are checked. */
  roundMs: 2_000,
}
export type FailoverTimes = typeof FAILOVER_TIMES

type Task = Pick<TaskContext, 'signal' | 'log'>

/** Waits for the VMs that come before it in the start order, on whichever hosts they are, and for their delay. */
async function awaitTurn(
  { core, records, require }: Pick<VmContext, 'core' | 'records' | 'require'>,
  vmId: string,
  task: Task,
  times: FailoverTimes,
) {
  const after = (await openRecords(core.store, arrivalRecord).get(vmId))?.value.after ?? []
  const earlier = after.flatMap(id => records.find(id) ?? [])
  if (earlier.length === 0) return
  const { signal } = task
  task.log(`Waiting for ${earlier.map(({ name }) => name).join(', ')}, which the start order puts first`)
  const migrations = migrationStore(core)
  // A VM that is stuck must not keep the later ones off.
  const forMs = times.lockedMs + 1000 * delaysBefore(require(vmId), [...records.all()])
  const haveStarted = async () => (await Promise.all(earlier.map(({ id }) => migrations.get(id)))).every(each => !each)
  await pollUntil(haveStarted, { everyMs: times.pollMs, forMs, signal })
  const seconds = delayAfter(earlier)
  if (seconds === 0) return
  task.log(`Waiting for the start delay of ${seconds} s`)
  await delay(1000 * seconds, undefined, { signal })
}

/** Starts a VM whose host has failed, when it is its turn: its disks may still be locked by that host. */
export async function startAfterFailure(context: PowerContext, vmId: string, task: Task, times = FAILOVER_TIMES) {
  await awaitTurn(context, vmId, task, times)
  const began = performance.now()
  let reason = ''
  /** Waiting for the storage, or for this host's lease, is not a failed attempt. */
  let failingSince: number | undefined
  const start = () =>
    startVm(context, vmId, { reason: 'automatic' }).catch(async error => {
      const isTemporary = error instanceof StorageNotReady || (await context.whyNotHere(vmId)) !== undefined
      failingSince = isTemporary ? undefined : (failingSince ?? performance.now())
      if (error.message !== reason) task.log(`It cannot start yet: ${error.message}`)
      reason = error.message
      throw error
    })
  const when = () =>
    performance.now() < (failingSince === undefined ? began + times.lockedMs : failingSince + times.failingMs)
  await retry(start, { everyMs: times.retryMs, signal: task.signal, when }).catch(async error => {
    if (!task.signal.aborted)
      await noteRelocation(context.core, context.require(vmId)).catch(() => task.log('No other host can be tried'))
    throw error
  })
}
