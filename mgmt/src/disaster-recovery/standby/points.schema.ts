import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'

export const RecoveryPointRetention = z.strictObject({
  hours: z.number().int().min(0).max(720).meta({ description: 'how far back the points reach' }),
  maxBytes: z
    .number()
    .int()
    .min(1024 ** 2)
    .nullable()
    .default(null)
    .meta({
      description:
        'cycles are refused above it; null for twice the size of the disks that the points have, and at least 1 GiB',
    }),
})
export type RecoveryPointRetention = z.infer<typeof RecoveryPointRetention>

export const RecoveryPoint = z.strictObject({
  at: Timestamp,
  changedBytes: z.number().meta({ description: 'since the point before; 0 if that is not known' }),
})

export const RecoveryPointList = z.strictObject({
  items: z.array(RecoveryPoint).meta({ description: 'oldest first' }),
  hours: z.number().int(),
  usedBytes: z.number().meta({ description: "in the local storage of the standby's host" }),
  maxBytes: z.number(),
})
export type RecoveryPointList = z.infer<typeof RecoveryPointList>

/** Of tests and failovers. */
export const pointFields = {
  at: z.iso.datetime({ offset: true }).optional().meta({
    description: 'starts from the last recovery point at or before this time, instead of the newest',
  }),
  keepPoints: z.boolean().optional().meta({
    description:
      'the VM gets copies of the disks, and the standby stays, paused, with all its recovery points. By default true with `at`, for a paused replica, and in an unplanned failover where the pool clones instantly',
  }),
}
export type PointChoice = z.infer<z.ZodObject<typeof pointFields>>
