import { z } from 'zod'

export const RestoreSecret = z.strictObject({
  field: z.enum(['url', 'secret', 'mutualSecret', 'headers']),
  label: z.string(),
})
export type RestoreSecret = z.infer<typeof RestoreSecret>

/** A question about hardware that may differ from that of the report. */
export const RestoreChoice = z.strictObject({
  name: z.string(),
  label: z.string(),
  options: z.array(z.strictObject({ value: z.string(), label: z.string() })),
  default: z.string().nullable().meta({ description: 'null if a request has to choose' }),
})
export type RestoreChoice = z.infer<typeof RestoreChoice>
