import { z } from 'zod'

/** A setting of a running VM that its next start changes. */
export const PendingChange = z.strictObject({
  name: z.string().meta({ description: 'setting or device, as text' }),
  now: z.string().meta({ description: 'what the running guest has' }),
  next: z.string().meta({ description: 'what it has after a restart' }),
  underWay: z.literal(true).optional().meta({
    description: 'present for up to a minute while the guest resizes its memory, which needs no restart if it succeeds',
  }),
})
export type PendingChange = z.infer<typeof PendingChange>
