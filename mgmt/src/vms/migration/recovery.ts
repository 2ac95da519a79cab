import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { RunContext } from '../../core/workers/workers.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import { disksAvailable } from '../power/vm.autostart.ts'
import type { ScheduleService } from '../schedule/schedule.service.ts'
import type { VmBasics, VmContext } from '../vm.context.ts'
import { afterAdoption, type Migration } from './migration.plan.ts'
import { migrationStore, ownerOf } from './migration.store.ts'
import type { SnapshotStates } from './snapshot-states.ts'
import type { LiveSource } from './source.live.ts'
import { RESTARTED, STOPPED } from './source.resolve.ts'
import type { LiveTarget } from './target.live.ts'
import type { Target } from './target.ts'

const RETRY_MS = 500
const MAX_RETRY_MS = 10_000
/** A task that needs the VM waits this long for the target host of its interrupted migration. */
const TARGET_MS = 120_000

const RESOLUTIONS = {
  stayed: 'The VM stayed on this host',
  stopped: STOPPED,
  restarted: RESTARTED,
  migrated: 'The VM is now on the target host',
}

const hasLeft = (resolution: keyof typeof RESOLUTIONS) => resolution === 'migrated' || resolution === 'restarted'

/** The timeline of the VM has to tell a failover from a migration. */
function taskOf({ name }: { name: string }, migration: Migration): { kind: string; title: string } {
  if (migration.phase === 'sending') return { kind: 'vm.arrive', title: `Recover the interrupted migration of ${name}` }
  const { sourceName } = migration
  if (migration.phase === 'resuming' || !migration.afterFailure)
    return { kind: 'vm.arrive', title: `Take over ${name} from ${sourceName}` }
  const verb = migration.phase === 'starting' || migration.start ? 'Restart' : 'Take over'
  return { kind: 'vm.take-over', title: `${verb} ${name} after the failure of ${sourceName}` }
}

/**
 * Drives each migration whose record names this host from its phase to its end. A handover from another host and a
 * restart of this service are the same case.
 */
export interface Recovery {
  /** For a task that needs the VM now: advances its migration, if any, until only a start remains. */
  finishArrival(vmId: string): Promise<void>
  /** Begins to follow the records. */
  start(): Promise<void>
}

export function createRecovery(
  context: VmBasics & Pick<VmContext, 'own' | 'task'>,
  parts: {
    liveSource: Pick<LiveSource, 'resolve'>
    liveTarget: Pick<LiveTarget, 'start' | 'review'>
    target: Target
    states: Pick<SnapshotStates, 'removeOthers' | 'cleanUp'>
    schedules: Pick<ScheduleService, 'forget'>
    /** Holds a VM until an interrupted snapshot, revert or restore, if it has one, is repaired. */
    requestRepair(vmId: string): Promise<void>
  },
): Recovery {
  const { core, driver, records, observer } = context
  const { liveSource, liveTarget, target, states } = parts
  const migrations = migrationStore(core)
  const { workers, log } = core

  /** Deletes what this host still has of a VM that another one owns. */
  const removeTraces = async (vmId: string) => {
    await driver.undefine(vmId)
    await states.removeOthers()
    await parts.schedules.forget(vmId)
    await observer.refresh(vmId)
  }

  const finishArrival: Recovery['finishArrival'] = async vmId => {
    const migration = await migrations.get(vmId)
    const vm = records.find(vmId)
    if (migration === undefined || vm === undefined || !core.owns(migration) || !core.owns(vm)) return
    if (migration.phase === 'starting') return
    if (migration.phase === 'sending') {
      const task = { signal: workers.signal, log() {} }
      if (!hasLeft(await liveSource.resolve(vmId, task, TARGET_MS))) return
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
      task.log(RESOLUTIONS[outcome])
      if (hasLeft(outcome)) await removeTraces(vmId)
      return
    }
    await finishArrival(vmId)
    const next = afterAdoption(migration)
    if (next !== undefined) await target.start(vmId, next, task)
  }

  /** Arrivals that have failed wait for quorum, because each attempt is a task that users see. */
  const failedArrivals = new Set<string>()

  const advance = async (vmId: string, { signal, again }: RunContext) => {
    if (failedArrivals.has(vmId)) await migrations.catchUp(vmId)
    failedArrivals.delete(vmId)
    const migration = await migrations.get(vmId)
    if (migration === undefined || !core.owns(migration)) return
    if (records.find(vmId) === undefined && (await ownerOf(core.store, 'vms', vmId)) === undefined)
      return await migrations.delete(vmId)
    const vm = context.own(vmId)
    const isSource = migration.phase === 'sending'
    // The record of the VM, the hypervisor or the pools of its disks are not available yet.
    if (vm === undefined || !observer.known || !(isSource || (await disksAvailable(context, vm))))
      return again(RETRY_MS)
    // Its last host may have failed while it was switching the disks.
    if (!isSource && !core.tasks.isLocked(vmId)) await parts.requestRepair(vmId)
    // The holder may be the migration itself, so its record is read again.
    if (core.tasks.isLocked(vmId)) return await core.tasks.whenFree(vmId, signal, () => again(0))
    const { kind, title } = taskOf(vm, migration)
    const task = await context.task(kind, title, vm, BY_THE_SERVICE, task => complete(vmId, migration, task), {
      verbs: ['background'],
    })
    const { error } = await core.tasks.wait(task.id, signal)
    // Until it is known which host has the VM, neither may start it. Other failures are left to its next start.
    if (error === null || !(isSource || error.code === 'unavailable')) return
    if (!isSource) failedArrivals.add(vmId)
    throw new Error(`${title}: ${error.message}`)
  }

  return {
    finishArrival,
    async start() {
      const title = 'Deleting the snapshot states of earlier migrations'
      await workers.recover('migrated-snapshot-states', { title, run: states.cleanUp }).attempted
      await liveTarget.start()
      const timing = { retryMs: RETRY_MS, maxRetryMs: MAX_RETRY_MS, mayHang: true }
      const worker = workers.addKeyed('migrations', { title: 'Completing migrations', ...timing, run: advance })
      const changed = (vmId: string, exists: boolean) => {
        if (exists) worker.wake(vmId)
        liveTarget.review(vmId)
      }
      await migrations.follow(changed, { signal: workers.signal, log })
    },
  }
}
