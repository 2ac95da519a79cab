import { z } from 'zod'
import { ResourceRef } from '../api/common.schema.ts'

/** What keeps a VM safe, as far as stored records show it. */
export const Protection = z.enum(['backup', 'filter', 'encryption', 'failover', 'replica'])
export type Protection = z.infer<typeof Protection>

/** A protection that ends, `data` that is destroyed for good, or the `uptime` of a guest that is stopped. */
export const LossKind = z.enum([...Protection.options, 'data', 'uptime'])
export type LossKind = z.infer<typeof LossKind>

export const Loss = z.strictObject({
  kind: LossKind,
  resource: ResourceRef,
  message: z.string().meta({ description: 'what would be lost, as a sentence' }),
})
export type Loss = z.infer<typeof Loss>

/** The `details` of the error `would_lose`. */
export const LossDetails = z.strictObject({
  losses: z.array(Loss).meta({ description: 'at most 100, and only of resources that the caller can see' }),
  total: z.number().int(),
  ticket: z.string().meta({ description: 'as `acceptLoss`, it accepts these losses and no others' }),
})
export type LossDetails = z.infer<typeof LossDetails>
