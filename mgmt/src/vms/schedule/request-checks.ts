import { checkSchedule, checkTimeZone, ONLY_WEEKLY, refuseUnused } from '../../core/api/schedule-checks.ts'
import type { UpdateBody } from '../../core/kinds/resource.service.ts'
import { DEFAULT_WEEKDAY } from '../../core/lib/schedule.schema.ts'
import type { SnapshotSchedule } from '../../model/schedules/schedule.schema.ts'
import { SNAPSHOT_DEFAULTS, type VmScheduleConfig } from '../../model/schedules/vm-schedule.schema.ts'

/** What a request must not ask of a schedule, because it would be ignored or guessed. */

export function checkVmSchedule(wanted: UpdateBody<VmScheduleConfig>, stored?: VmScheduleConfig): void {
  checkSchedule(wanted.schedule, stored?.schedule)
  if ((wanted.action ?? stored?.action) === 'snapshot') return
  const message = 'Only a schedule that takes snapshots has this setting. Leave it out, or change the action.'
  for (const field of ['keep', 'quiesce'] as const)
    refuseUnused(field, wanted[field], [SNAPSHOT_DEFAULTS[field], stored?.[field]], message)
}

export function checkSnapshotSchedule(wanted: SnapshotSchedule, stored: SnapshotSchedule | null): void {
  checkTimeZone('', wanted, stored)
  if (wanted.every !== 'week') refuseUnused('weekday', wanted.weekday, [DEFAULT_WEEKDAY, stored?.weekday], ONLY_WEEKLY)
}
