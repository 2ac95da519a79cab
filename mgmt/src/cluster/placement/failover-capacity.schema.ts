import { z } from 'zod'

export const FailoverCapacityConfig = z.strictObject({
  hostFailures: z.number().int().min(1).max(8).meta({ description: 'simultaneous host failures to tolerate' }),
  admissionControl: z.boolean().meta({ description: 'refuse to start VMs that would use the reserved memory' }),
})
export type FailoverCapacityConfig = z.infer<typeof FailoverCapacityConfig>

export const FailoverCapacityUpdate = FailoverCapacityConfig.partial()
export type FailoverCapacityUpdate = z.infer<typeof FailoverCapacityUpdate>

const MiB = (description: string) => z.number().int().meta({ description })

/** The memory that is reserved for restarting the protected VMs of failed hosts. */
export const FailoverCapacity = z.strictObject({
  config: FailoverCapacityConfig,
  state: z.strictObject({
    totalMiB: MiB('memory for VMs on the hosts that accept VMs'),
    usedMiB: MiB('configured memory of the VMs that run on them'),
    reservedMiB: MiB('free memory that the failures require'),
    availableMiB: MiB('what remains for further protected VMs'),
    problem: z.string().nullable().meta({ description: 'why the failures are not tolerated' }),
    criticalHost: z.strictObject({ id: z.string(), name: z.string() }).nullable().meta({
      description: 'a host whose failure is not tolerated',
    }),
  }),
})
export type FailoverCapacity = z.infer<typeof FailoverCapacity>
