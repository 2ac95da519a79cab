import type { SnapshotSchedule, VmSchedule } from '../../../../../mgmt/api-types.ts'
import { ownZone, scheduleText } from '../../../components/schedule.ts'

export const newSchedule = (): SnapshotSchedule => ({
  enabled: true,
  every: 'day',
  time: '02:00',
  weekday: 'sunday',
  timeZone: ownZone(),
  keep: 7,
  quiesce: false,
})

/** "Every day at 02:00 (Europe/Berlin), the last 7 are kept" */
export function describeSharedSchedule({ schedule, keep }: Pick<VmSchedule['config'], 'schedule' | 'keep'>): string {
  return `${scheduleText(schedule)}, ${keep === 1 ? 'the last one is kept' : `the last ${keep} are kept`}`
}

export const describeSchedule = ({ every, time, weekday, timeZone, keep }: SnapshotSchedule): string =>
  describeSharedSchedule({ schedule: { every, time, timeZone, weekdays: [weekday] }, keep })
