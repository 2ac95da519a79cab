import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import type { Core } from '../../core/api/ports.ts'
import { NEVER_SAVED } from '../../core/api/system-setting.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { blocked, entriesOf, missing, planEach, present } from '../../core/restore/report.rules.ts'
import type { Restorer } from '../../core/restore/restorer.ts'
import { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { ScheduleService } from './schedule.service.ts'

const TOPIC = 'snapshot-schedules'
/** It has the id and the name of its VM. */
const SavedSchedule = z.strictObject({ id: Id, name: z.string(), config: SnapshotSchedule })

/** Restores the snapshot schedules of the VMs on this host. */
export function scheduleRestorer(
  core: Pick<Core, 'store' | 'owns'>,
  schedules: Pick<ScheduleService, 'all' | 'set'>,
): Restorer {
  const ownVms = async () =>
    (await readKind(core.store, vmKind).list()).filter(vm => vm.phase === 'ready' && core.owns(vm))
  return {
    kind: TOPIC,
    noun: 'snapshot schedule of',
    section: 'Snapshot schedules',
    topic: TOPIC,
    group: 'preselected',
    after: [],
    async save() {
      const all = await schedules.all()
      return (await ownVms()).filter(({ id }) => all.has(id)).map(({ id, name }) => ({ id, name, config: all.get(id) }))
    },
    async plan(site) {
      const scheduled = await schedules.all()
      const own = new Set((await ownVms()).map(({ id }) => id))
      return planEach({ entries: entriesOf(site.report, TOPIC), schema: SavedSchedule, existing: [] }, saved => {
        const { id, config } = saved
        if (!own.has(id))
          return blocked(saved, site.idOf('vms', id) ? `Its VM is not on ${site.host.name}.` : 'Restore its VM first.')
        if (scheduled.has(id)) return present(saved)
        return missing(saved, { create: async () => void (await schedules.set(id, config, NEVER_SAVED)) })
      })
    },
  }
}
