import { type Selectable, type Selection, selectVms } from '../../backups/jobs/selection.rules.ts'
import type { Schedule } from '../../core/lib/schedule.schema.ts'
import type { FolderNode } from '../../model/folders/folder.rules.ts'
import type { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'

/** When the snapshots of a VM are due. */
export const timesOf = ({ every, time, weekday, timeZone }: SnapshotSchedule): Schedule => ({
  every,
  time,
  timeZone,
  weekdays: [weekday],
})

/** The VMs that a schedule acts on. Templates cannot start, and never change. */
export const scheduledVms = <V extends Selectable & { config: { template?: boolean | undefined } }>(
  selection: Omit<Selection, 'allVms'>,
  vms: readonly V[],
  folders: readonly FolderNode[],
): V[] => selectVms({ ...selection, allVms: false }, vms, folders).filter(({ config }) => !config.template)

interface Taken {
  createdAt: string
  config: { scheduled: boolean }
}

/**
 * The scheduled snapshots of a VM to delete when the newest `keep` are kept. One with a time in the future was taken
 * while the clock was ahead, and counts as the oldest.
 */
export function expiredSnapshots<T extends Taken>(snapshots: readonly T[], keep: number, now: number): T[] {
  const takenAt = ({ createdAt }: T) => (Date.parse(createdAt) > now ? 0 : Date.parse(createdAt))
  const scheduled = snapshots.filter(({ config }) => config.scheduled).sort((a, b) => takenAt(a) - takenAt(b))
  return scheduled.slice(0, Math.max(0, scheduled.length - keep))
}
