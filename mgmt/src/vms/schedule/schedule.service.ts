import { ApiError } from '../../core/api/errors.ts'
import { dueAround, isDue } from '../../core/lib/schedule.rules.ts'
import { oneByOne } from '../../core/lib/together.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import { timesOf } from './schedule.rules.ts'
import type { ScheduleHandover, SnapshotSchedule, SnapshotScheduleView } from './schedule.schema.ts'
import { type StoredSchedule, scheduleStore } from './schedule.store.ts'

type Context = Pick<VmContext, 'core' | 'require' | 'own' | 'hooks' | 'task'>

export interface ScheduleService {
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
  /** Takes the snapshots that are due; resolves when the tasks have started. */
  tick(): Promise<void>
  start(): void
}

const TICK_MS = 30_000

/**
 * Takes snapshots by schedule. Runs missed while the host was off or the VM was busy are replaced by a single one. A VM
 * has one task at a time, so no two are taken at once.
 */
export function createScheduleService(
  context: Context,
  snapshots: Pick<SnapshotService, 'refuseTake' | 'takeScheduled'>,
  now: () => number = Date.now,
): ScheduleService {
  const { core } = context
  // Only the host of a VM acts on it, and keeps it when it joins or leaves a cluster.
  const store = scheduleStore(core.hostStore)
  context.hooks.deletion.push(store.delete)

  const run = async (vmId: string, stored: StoredSchedule, revision: number, signal: AbortSignal) => {
    const vm = context.own(vmId)
    const { schedule, doneAt } = stored
    if (vm?.phase !== 'ready' || !schedule.enabled || vm.config.template === true) return
    // The clock was ahead: without this, no snapshot would be taken until that time is reached again.
    if (doneAt > now()) return void (await store.put(vmId, { schedule, doneAt: now() }, revision))
    if (!isDue(timesOf(schedule), { doneAt, now: now() }) || core.tasks.isLocked(vmId)) return
    let refusal: unknown
    try {
      snapshots.refuseTake(vm)
    } catch (error) {
      refusal = error
    }
    // Recorded first: a snapshot that fails, or ends the service, is not retried until the next one is due.
    if (!(await store.put(vmId, { schedule, doneAt: now() }, revision))) return
    const title = `Take the scheduled snapshot of ${vm.name}`
    const take = async (task: TaskContext) => {
      if (refusal !== undefined) throw refusal
      await snapshots.takeScheduled(context.require(vmId), schedule, task)
    }
    await core.tasks.whenFree(vmId, signal, () =>
      context.task('vm.scheduled-snapshot', title, vm, BY_THE_SERVICE, take, {
        verbs: [refusal === undefined ? 'snapshot' : 'background'],
      }),
    )
  }

  const worker = core.workers.add('scheduled-snapshots', {
    title: 'Taking scheduled snapshots',
    async run({ signal, again }) {
      const all = await store.all()
      if (all.length > 0) again(TICK_MS)
      await oneByOne(all, ({ vmId, stored, revision }) => run(vmId, stored, revision, signal))
    },
  })

  const save = async (vmId: string, stored: StoredSchedule | null, revision: number) => {
    context.require(vmId)
    if (stored === null) await store.delete(vmId)
    else if (!(await store.put(vmId, stored, revision)))
      throw new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')
    core.events.resource('vms', vmId, 'updated')
    worker.wake()
  }

  return {
    tick: worker.run,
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
    start: worker.wake,
  }
}
