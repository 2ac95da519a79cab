import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'

export const BackedUpSettings = z.strictObject({
  hosts: z.array(
    z.strictObject({
      name: z.string(),
      time: Timestamp,
      settings: z.record(z.string(), z.unknown()).meta({ description: 'by topic; the format depends on the version' }),
    }),
  ),
})
export type BackedUpSettings = z.infer<typeof BackedUpSettings>
