import { z } from 'zod'

export const HostRole = z
  .enum(['compute', 'witness'])
  .meta({ description: 'compute: runs VMs; witness: only votes, and has no VMs, pools or VM networks' })
export type HostRole = z.infer<typeof HostRole>

export const ClusterMemberUpdate = z.strictObject({ role: HostRole })
