import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'

export const BalancingThreshold = z.enum(['full', 'clear', 'small'])
export type BalancingThreshold = z.infer<typeof BalancingThreshold>

export const BalancingConfig = z.strictObject({
  mode: z.enum(['off', 'recommend', 'automatic']).meta({
    description: 'recommend: migrations are only recommended; automatic: they are applied',
  }),
  threshold: BalancingThreshold.meta({
    description:
      'full: migrate when a host is nearly full; clear: when it is clearly busier than another; small: even for small differences',
  }),
})
export type BalancingConfig = z.infer<typeof BalancingConfig>

/** A recommended migration. */
export const Recommendation = z.strictObject({
  vmId: Id,
  vmName: z.string(),
  fromId: Id.meta({ 'x-reference': 'hosts' }),
  fromName: z.string(),
  toId: Id.meta({ 'x-reference': 'hosts' }),
  toName: z.string(),
  reason: z.string(),
})
export type Recommendation = z.infer<typeof Recommendation>

export const Balancing = z.strictObject({
  config: BalancingConfig,
  state: z.strictObject({
    plannerName: z
      .string()
      .nullable()
      .meta({ description: 'the host that computes recommendations; another takes over if it fails' }),
    plannedAt: Timestamp.nullable().meta({ description: 'when the recommendations last changed' }),
    recommendations: z.array(Recommendation),
  }),
})
export type Balancing = z.infer<typeof Balancing>

export const BalancingUpdate = BalancingConfig.partial()
export type BalancingUpdate = z.infer<typeof BalancingUpdate>

export const BalancingApply = z.strictObject({
  vmIds: z.array(Id).max(100).optional().meta({ description: 'only these VMs; all recommendations when absent' }),
})
