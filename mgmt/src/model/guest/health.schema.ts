import { z } from 'zod'

export const AgentStatus = z.enum(['responding', 'silent', 'absent']).meta({
  description: '`silent`: it is connected, but has not replied. `absent`: none runs in the guest',
})

/** What the guest agent has reported in the last minute. The values are untrusted. */
export const GuestHealth = z.strictObject({
  agent: AgentStatus,
  fullestFileSystem: z.strictObject({ mountPoint: z.string(), usedPercent: z.number().int() }).nullable(),
  clockOffsetSeconds: z.number().nullable().meta({ description: 'positive when it is ahead of the host' }),
})
export type GuestHealth = z.infer<typeof GuestHealth>
