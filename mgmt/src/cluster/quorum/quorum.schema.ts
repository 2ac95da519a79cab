import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'

/** What forcing quorum on the responding host would do. */
export const ForceQuorumPreview = z.strictObject({
  problem: z.string().nullable().meta({ description: 'why quorum cannot be forced now' }),
  hosts: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      responds: z.boolean().meta({ description: 'the cluster continues with it; the others must be powered off' }),
      since: Timestamp.nullable(),
      vms: z.array(z.strictObject({ id: Id, name: z.string() })),
    }),
  ),
  warnings: z.array(z.string()),
})
export type ForceQuorumPreview = z.infer<typeof ForceQuorumPreview>

export const MemberAddress = z.strictObject({
  address: z.string().min(1).max(300).meta({ description: 'the IPv4 address that the host has now' }),
})
