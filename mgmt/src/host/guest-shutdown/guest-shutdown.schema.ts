import { z } from 'zod'

export const DEFAULT_SECONDS = 180
/** A UPS rarely lasts longer. */
export const MAX_SECONDS = 600

/** Time for virtual machines to shut down when their host goes down for any reason. */
export const GuestShutdown = z.strictObject({
  timeoutSeconds: z.number().int().min(10).max(MAX_SECONDS).meta({
    description:
      'Time for a VM to shut down, for each 32 GiB of its memory. In a power outage, and with the power button, the total for all VMs, which are then stopped',
  }),
})
export type GuestShutdown = z.infer<typeof GuestShutdown>

export const FORCE = { description: 'stop the VMs that do not shut down in time, instead of failing' }
