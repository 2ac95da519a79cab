import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'
import { open } from '../../core/api/field-marks.ts'
import { clockFields, DEFAULT_WEEKDAY, Weekday } from '../../core/lib/schedule.schema.ts'

/** When snapshots of a VM are taken, and how many of them are kept. */
export const SnapshotSchedule = z.strictObject({
  enabled: open(z.boolean().default(true)),
  every: open(z.enum(['hour', 'day', 'week'])),
  time: open(clockFields.time),
  weekday: open(Weekday).default(DEFAULT_WEEKDAY).meta({ description: 'day of a weekly schedule' }),
  timeZone: open(clockFields.timeZone),
  keep: open(z.number().int().min(1).max(50)).meta({
    description: 'scheduled snapshots to keep; older ones are deleted',
  }),
  quiesce: open(z.boolean().default(false)).meta({
    description: 'quiesce the file systems through the guest agent, if the VM is running',
  }),
})
export type SnapshotSchedule = z.infer<typeof SnapshotSchedule>

/** What the next host of a VM needs to continue its schedule. */
export const ScheduleHandover = z.strictObject({
  schedule: SnapshotSchedule.optional(),
  scheduleDoneAt: z.number().optional(),
})
export type ScheduleHandover = z.infer<typeof ScheduleHandover>

export const SnapshotScheduleView = z.strictObject({
  config: SnapshotSchedule.nullable().meta({ description: 'null: the VM has no schedule' }),
  state: z.strictObject({ nextAt: Timestamp.nullable() }),
})
export type SnapshotScheduleView = z.infer<typeof SnapshotScheduleView>
