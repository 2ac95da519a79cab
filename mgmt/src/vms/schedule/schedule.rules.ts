import type { Schedule } from '../../core/lib/schedule.schema.ts'
import type { SnapshotSchedule } from './schedule.schema.ts'

/** When the snapshots of a VM are due. */
export const timesOf = ({ every, time, weekday, timeZone }: SnapshotSchedule): Schedule => ({
  every,
  time,
  timeZone,
  weekdays: [weekday],
})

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
