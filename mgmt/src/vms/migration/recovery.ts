import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { disksAvailable } from '../power/vm.autostart.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { VmContext } from '../vm.context.ts'
import { afterAdoption, type Migration } from './migration.plan.ts'
import { migrationStore, ownerOf } from './migration.store.ts'
import type { SnapshotStates } from './snapshot-states.ts'
import type { LiveSource } from './source.live.ts'
import type { LiveTarget } from './target.live.ts'
import type { Target } from './target.ts'

const BY_THE_SERVICE = { name: 'system' }
const RETRY_MS = 500

/**
 * Drives each migration whose record names this host from its phase to its end. A handover from another host and a
 * restart of this service are the same case.
 */
export interface Recovery {
  /** For a task that needs the VM now: advances its migration, if any, until only a start remains. */
  settle(vmId: string): Promise<void>
  /** Follows the records until `signal` is aborted. */
  start(signal: AbortSignal): Promise<void>
}

export function createRecovery(
  context: VmContext,
  parts: {
    liveSource: Pick<LiveSource, 'resolve'>
    liveTarget: Pick<LiveTarget, 'start' | 'review'>
    target: Target
    states: Pick<SnapshotStates, 'removeOthers' | 'cleanUp'>
    schedules: Pick<ScheduleService, 'forget'>
  },
): Recovery {
  const { core, driver, records, observer } = context
  const { liveSource, liveTarget, target, states } = parts
  const migrations = migrationStore(core)
  /** Of the service. */
  let closing = new AbortController().signal

  /** Deletes what this host still has of a VM that another one owns. */
  const removeTraces = async (vmId: string) => {
    await driver.undefine(vmId)
    await states.removeOthers()
    await parts.schedules.forget(vmId)
    await observer.refresh(vmId)
  }

  const settle: Recovery['settle'] = async vmId => {
    const migration = await migrations.get(vmId)
    const vm = records.find(vmId)
    if (migration === undefined || vm === undefined || !core.owns(migration) || !core.owns(vm)) return
    if (migration.phase === 'starting') return
    if (migration.phase === 'sending') {
      if ((await liveSource.resolve(vmId, { signal: closing, log: () => {} })) === 'stayed') return
    } else {
      if (await target.adopt(vm, migration)) return
      const owner = await ownerOf(core.store, 'vms', vmId)
      if (owner === undefined || core.owns(owner)) return
      // A handover without a response has succeeded after all.
      await removeTraces(vmId)
    }
    throw new ApiError('illegal_state', `"${vm.name}" has been migrated to another host.`)
  }

  const complete = async (vmId: string, migration: Migration, task: TaskContext) => {
    if (migration.phase === 'sending') {
      const outcome = await liveSource.resolve(vmId, task)
      task.log(outcome === 'stayed' ? 'The VM stayed on this host' : 'The VM is now running on the target host')
      if (outcome === 'migrated') await removeTraces(vmId)
      return
    }
    await settle(vmId)
    const next = afterAdoption(migration)
    if (next !== undefined) await target.start(vmId, next, task)
  }

  /** False when it has to be retried: the VM is locked, or its record or the pools of its disks are not available yet. */
  const attempt = async (vmId: string): Promise<boolean> => {
    const migration = await migrations.get(vmId)
    if (migration === undefined || !core.owns(migration)) return true
    const vm = records.find(vmId)
    if (vm === undefined && (await ownerOf(core.store, 'vms', vmId)) === undefined) {
      // The VM was deleted.
      await migrations.delete(vmId)
      return true
    }
    if (vm === undefined || !core.owns(vm) || !observer.known) return false
    const isSource = migration.phase === 'sending'
    if (!isSource && !(await disksAvailable(context, vm))) return false
    const title = isSource
      ? `Recover the interrupted migration of ${vm.name}`
      : `Take over ${vm.name} from ${migration.sourceName}`
    try {
      const task = await context.task('vm.arrive', title, vm, BY_THE_SERVICE, task => complete(vmId, migration, task))
      const { error } = await core.tasks.wait(task.id)
      // Until it is known which host has the VM, neither may start it.
      return !isSource || error === null
    } catch (error) {
      if (error instanceof ApiError && error.code === 'locked') return false
      throw error
    }
  }

  const driven = new Set<string>()
  const drive = async (vmId: string, signal: AbortSignal) => {
    if (driven.has(vmId)) return
    driven.add(vmId)
    try {
      while (!signal.aborted && !(await attempt(vmId))) await delay(RETRY_MS, undefined, { signal, ref: false })
    } catch (error) {
      if (!signal.aborted) core.log.error({ err: error, vm: vmId }, 'a migration is left to the next start of its VM')
    } finally {
      driven.delete(vmId)
    }
  }

  return {
    settle,
    async start(signal) {
      closing = signal
      await states
        .cleanUp()
        .catch(error => core.log.warn({ err: error }, 'snapshot states of earlier migrations cannot be deleted'))
      await liveTarget.start()
      const changed = (vmId: string, exists: boolean) => {
        if (exists) void drive(vmId, signal)
        liveTarget.review(vmId)
      }
      await migrations.follow(changed, { signal, log: core.log })
    },
  }
}
