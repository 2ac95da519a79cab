import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import type { Resource } from '../../core/kinds/declarations.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { inSlices } from '../../core/lib/in-slices.ts'
import { dueAround } from '../../core/lib/schedule.rules.ts'
import { type AuthoredSchedule, progressRecord } from '../../model/schedules/vm-schedule.kind.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { PowerState, VmAction } from '../../model/vms/vm.schema.ts'
import { BY_THE_SERVICE } from '../context/vm.tasks.ts'
import type { FolderService } from '../folders/folder.service.ts'
import type { StoredVm } from '../vm.store.ts'
import { scheduledVms } from './schedule.rules.ts'
import type { ScheduleService } from './schedule.service.ts'
import { CLOCK_SKEW_MS, recording, type ScheduledWork, type WorkSource } from './scheduler.ts'
import type { VmScheduleService } from './vm-schedule.service.ts'

export interface ScheduledVms {
  readonly schedules: Pick<ScheduleService, 'include' | 'takeSnapshot'>
  readonly folders: Pick<FolderService, 'tree'>
  /** Those of this host. */
  records(): StoredVm[]
  powerOf(vm: StoredVm): PowerState
  power(id: string, action: VmAction, by: Requestor): Promise<unknown>
}

/** A shutdown that was meant for the night must not happen in the morning. */
const LATE_MINUTES = 15
const TOO_LATE = `It was skipped, because it could not begin within ${LATE_MINUTES} minutes: the VM was busy, or its host was down, without quorum or in maintenance mode.`

const NOTHING_TO_DO: Record<AuthoredSchedule['action'], readonly PowerState[]> = {
  start: ['running', 'paused'],
  shutdown: ['off', 'crashed', 'shutting-down'],
  reboot: ['off', 'crashed', 'shutting-down'],
  stop: ['off', 'crashed'],
  snapshot: [],
}

/** The work of the schedules that select their VMs by id, tag or folder. */
export function workOfSchedules(core: Core, service: VmScheduleService, vms: ScheduledVms): WorkSource {
  const progress = openRecords(core.store, progressRecord)

  const actionsOf = (
    { id, name, config }: Resource<AuthoredSchedule>,
    dueAt: number,
  ): Pick<ScheduledWork, 'begin' | 'deadline'> => {
    const { action, keep, quiesce } = config
    const isNeedless = (vm: StoredVm) => NOTHING_TO_DO[action].includes(vms.powerOf(vm))
    /** A failed task raises an alert. Its target is the schedule, because the VM may be locked. */
    const report = async (vm: StoredVm, error: unknown) => {
      const title = `Run the schedule ${name} for ${vm.name}`
      const spec = {
        kind: 'schedule.run',
        title,
        targets: [{ kind: 'schedules', id, name }],
        requestor: BY_THE_SERVICE.name,
      }
      await core.tasks.wait((await core.tasks.start(spec, () => Promise.reject(error))).id)
    }
    const act = async (vm: StoredVm) => {
      const problem = service.problemOf(config)
      if (problem !== null) throw new ApiError('forbidden', problem)
      if (action === 'snapshot') await vms.schedules.takeSnapshot(vm, { keep, quiesce, scheduleId: id })
      else await vms.power(vm.id, action, { ...BY_THE_SERVICE, because: `Requested by the schedule ${name}` })
    }
    const missed = async (vm: StoredVm) => isNeedless(vm) || (await report(vm, new ApiError('unavailable', TOO_LATE)))
    return {
      begin: async vm => isNeedless(vm) || (await act(vm).catch(error => report(vm, error))),
      ...(action !== 'snapshot' && { deadline: { at: dueAt + LATE_MINUTES * 60_000, missed } }),
    }
  }

  return async now => {
    const schedules = (await service.list()).filter(({ config }) => config.enabled)
    const unused = new Map((await progress.list()).map(each => [each.id, each]))
    if (schedules.length + unused.size === 0) return []
    const [own, folders] = [vms.records(), await vms.folders.tree()]
    const work: ScheduledWork[] = []
    for (const schedule of schedules) {
      const { last } = dueAround(schedule.config.schedule, now)
      const savedAt = Date.parse(schedule.updatedAt)
      // Changing its time to one that has just passed runs nothing. A clock that was ahead then must not block it.
      const dueAt = last > savedAt || savedAt > now + CLOCK_SKEW_MS ? last : Number.NEGATIVE_INFINITY
      const actions = actionsOf(schedule, dueAt)
      for await (const { id: vmId } of inSlices(scheduledVms(schedule.config, own, folders), 500)) {
        const key = `${vmId}-${schedule.id}`
        const stored = unused.get(key)
        unused.delete(key)
        const record = recording(stored?.revision ?? 0, (doneAt, revision) =>
          progress.put(key, { vmId, doneAt }, revision),
        )
        // A VM that has just got the tag takes part from the next run on.
        if (stored === undefined) await record(now)
        else work.push({ vmId, dueAt, doneAt: stored.value.doneAt, record, ...actions })
      }
    }
    const ownIds = new Set(unused.size > 0 ? own.map(({ id }) => id) : [])
    for await (const { id, value, revision } of inSlices(unused.values(), 500))
      if (ownIds.has(value.vmId) || !(await readKind(core.store, vmKind).has(value.vmId)))
        await progress.delete(id, revision)
    return work
  }
}
