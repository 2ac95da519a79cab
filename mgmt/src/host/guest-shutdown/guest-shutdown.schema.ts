import { z } from 'zod'

export const DEFAULT_SECONDS = 180
/** A UPS rarely lasts longer. */
export const MAX_SECONDS = 600

/** Time for virtual machines to shut down when their host goes down for any reason. */
export const GuestShutdown = z.strictObject({
  timeoutSeconds: z
    .number()
    .int()
    .min(10)
    .max(MAX_SECONDS)
    .meta({ description: 'Total time for all VMs to shut down; those still running are then forced off' }),
})
export type GuestShutdown = z.infer<typeof GuestShutdown>
