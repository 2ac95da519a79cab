import { ApiError } from '../../core/api/errors.ts'
import { dueAround } from '../../core/lib/schedule.rules.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ScheduleHandover, SnapshotSchedule, SnapshotScheduleView } from '../../model/schedules/schedule.schema.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import type { StoredVm } from '../vm.store.ts'
import { timesOf } from './schedule.rules.ts'
import { type StoredSchedule, scheduleStore } from './schedule.store.ts'
import { createScheduler, recording, type Scheduler } from './scheduler.ts'

type Context = Pick<VmContext, 'core' | 'require' | 'own' | 'hooks' | 'task' | 'whyNoVms' | 'powerOf'>

export interface ScheduleService extends Scheduler {
  /** Throws `not_found` for an unknown VM. */
  get(vmId: string): Promise<{ view: SnapshotScheduleView; revision: number }>
  /** The schedules of this host, by VM. */
  all(): Promise<Map<string, SnapshotSchedule>>
  /** null removes it; its snapshots stay. Throws `etag_mismatch`. */
  set(vmId: string, schedule: SnapshotSchedule | null, revision: number): Promise<void>
  /** For the next host of the VM. */
  handover(vmId: string): Promise<ScheduleHandover>
  /** Continues the schedule of the previous host, beginning with a snapshot that it has missed. */
  adopt(vmId: string, handover: ScheduleHandover): Promise<void>
  forget(vmId: string): Promise<void>
  /** Starts the task of a scheduled snapshot. A refusal fails that task, and so raises an alert. */
  takeSnapshot(vm: StoredVm, how: Parameters<SnapshotService['takeScheduled']>[1]): Promise<unknown>
}

/** The scheduler, with the snapshot schedule that each VM can have for itself. */
export function createScheduleService(
  context: Context,
  snapshots: Pick<SnapshotService, 'refuseTake' | 'takeScheduled'>,
  now: () => number = Date.now,
): ScheduleService {
  const { core } = context
  // Only the host of a VM acts on it, and keeps it when it joins or leaves a cluster.
  const store = scheduleStore(core.hostStore)
  context.hooks.deletion.push(store.delete)

  const takeSnapshot: ScheduleService['takeSnapshot'] = async (vm, how) => {
    let refusal: unknown
    try {
      snapshots.refuseTake(vm)
    } catch (error) {
      refusal = error
    }
    const title = `Take the scheduled snapshot of ${vm.name}`
    const take = async (task: TaskContext) => {
      if (refusal !== undefined) throw refusal
      await snapshots.takeScheduled(context.require(vm.id), how, task)
    }
    return await context.task('vm.scheduled-snapshot', title, vm, BY_THE_SERVICE, take, {
      verbs: [refusal === undefined ? 'snapshot' : 'background'],
    })
  }

  const scheduler = createScheduler(context)
  scheduler.include(async at =>
    (await store.all())
      .filter(({ stored }) => stored.schedule.enabled)
      .map(({ vmId, stored: { schedule, doneAt }, revision }) => ({
        vmId,
        doneAt,
        dueAt: dueAround(timesOf(schedule), at).last,
        record: recording(revision, (doneAt, current) => store.put(vmId, { schedule, doneAt }, current)),
        begin: vm => takeSnapshot(vm, schedule),
      })),
  )

  const save = async (vmId: string, stored: StoredSchedule | null, revision: number) => {
    context.require(vmId)
    if (stored === null) await store.delete(vmId)
    else if (!(await store.put(vmId, stored, revision)))
      throw new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')
    core.events.resource('vms', vmId, 'updated')
  }

  return {
    ...scheduler,
    takeSnapshot,
    all: async () => new Map((await store.all()).map(({ vmId, stored }) => [vmId, stored.schedule])),
    async get(vmId) {
      context.require(vmId)
      const { stored, revision } = await store.get(vmId)
      const schedule = stored?.schedule
      const nextAt =
        schedule?.enabled === true ? new Date(dueAround(timesOf(schedule), now()).next).toISOString() : null
      return { view: { config: schedule ?? null, state: { nextAt } }, revision }
    },
    set: (vmId, schedule, revision) => save(vmId, schedule && { schedule, doneAt: now() }, revision),
    async handover(vmId) {
      const { stored } = await store.get(vmId)
      return stored === undefined ? {} : { schedule: stored.schedule, scheduleDoneAt: stored.doneAt }
    },
    async adopt(vmId, { schedule, scheduleDoneAt: doneAt = now() }) {
      if (schedule !== undefined) await save(vmId, { schedule, doneAt }, (await store.get(vmId)).revision)
    },
    forget: store.delete,
  }
}
