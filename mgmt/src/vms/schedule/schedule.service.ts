import { ApiError } from '../../core/api/errors.ts'
import { dueAround, isDue } from '../../core/lib/schedule.rules.ts'
import type { SnapshotService } from '../snapshots/snapshot.service.ts'
import type { VmContext } from '../vm.context.ts'
import { timesOf } from './schedule.rules.ts'
import type { ScheduleHandover, SnapshotSchedule, SnapshotScheduleView } from './schedule.schema.ts'
import { type StoredSchedule, scheduleStore } from './schedule.store.ts'

export interface ScheduleService {
  /** Throws `not_found` for an unknown VM. */
  get(vmId: string): Promise<{ view: SnapshotScheduleView; revision: number }>
  /** Those of this host, by VM. */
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
  close(): void
}

const TICK_MS = 30_000
const BY_THE_SERVICE = { name: 'system' }
const isBusy = (error: unknown) => error instanceof ApiError && error.code === 'locked'

/**
 * Takes snapshots by schedule. Runs missed while the host was off or the VM was busy are replaced by a single one. A VM
 * has one task at a time, so no two are taken at once.
 */
export function createScheduleService(
  context: VmContext,
  snapshots: Pick<SnapshotService, 'refuseTake' | 'takeScheduled'>,
  now: () => number = Date.now,
): ScheduleService {
  const { core, records } = context
  // Only the host of a VM acts on it, and keeps it when it joins or leaves a cluster.
  const store = scheduleStore(core.hostStore)
  let timer: NodeJS.Timeout | undefined

  const run = async (vmId: string, stored: StoredSchedule, revision: number) => {
    const vm = records.find(vmId)
    const { schedule, doneAt } = stored
    const isOurs = vm !== undefined && core.owns(vm) && vm.phase === 'ready'
    if (!isOurs || !schedule.enabled || vm.config.template === true) return
    // The clock was ahead: without this, no snapshot would be taken until that time is reached again.
    if (doneAt > now()) return void (await store.put(vmId, { schedule, doneAt: now() }, revision))
    if (!isDue(timesOf(schedule), { doneAt, now: now() })) return
    let refusal: unknown
    try {
      snapshots.refuseTake(vm)
    } catch (error) {
      if (isBusy(error)) return
      refusal = error
    }
    // Recorded first: a snapshot that fails, or ends the service, is not retried until the next one is due.
    if (!(await store.put(vmId, { schedule, doneAt: now() }, revision))) return
    const title = `Take the scheduled snapshot of ${vm.name}`
    await context.task('vm.scheduled-snapshot', title, vm, BY_THE_SERVICE, async task => {
      if (refusal !== undefined) throw refusal
      await snapshots.takeScheduled(vm, schedule, task)
    })
  }

  const tick = async () => {
    for (const { vmId, stored, revision } of await store.all()) {
      await run(vmId, stored, revision).catch(error =>
        core.log.error({ err: error, vm: vmId }, 'a scheduled snapshot was not taken'),
      )
    }
  }

  const save = async (vmId: string, stored: StoredSchedule | null, revision: number) => {
    context.require(vmId)
    if (stored === null) await store.delete(vmId)
    else if (!(await store.put(vmId, stored, revision)))
      throw new ApiError('etag_mismatch', 'This resource was changed by someone else. Reload it and try again.')
    core.events.resource('vms', vmId, 'updated')
  }

  return {
    tick,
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
    start() {
      const look = () => tick().catch(error => core.log.error({ err: error }, 'schedules cannot be read'))
      void look()
      timer = setInterval(() => void look(), TICK_MS).unref()
    },
    close: () => clearInterval(timer),
  }
}
