import { z } from 'zod'
import { Name } from '../../core/api/common.schema.ts'

export const HostRole = z
  .enum(['compute', 'witness'])
  .meta({ description: 'compute: runs VMs; witness: only votes, and has no VMs, pools or VM networks' })
export type HostRole = z.infer<typeof HostRole>

export const ClusterMemberUpdate = z.strictObject({
  role: HostRole.optional(),
  zone: Name.nullable().optional().meta({ description: 'the room or site with which the host fails; null for none' }),
})
