import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

const TargetId = Id.optional().meta({ description: 'host for all VMs; when absent, the cluster chooses one for each' })
const START = { description: 'start those that may have been running' }

export const VmRecoveryQuery = z.strictObject({
  targetId: TargetId,
  start: z.enum(['true', 'false']).default('false').meta(START),
})

/** What would happen to the VMs and templates of a failed host. */
export const VmRecoveryPreview = z.strictObject({
  problem: z.string().nullable().meta({ description: 'why nothing can be recovered now' }),
  vms: z.array(
    z.strictObject({
      id: Id,
      name: z.string(),
      template: z.boolean(),
      mayBeRunning: z.boolean().meta({ description: 'it is only recovered with `confirmName`' }),
      losesDevices: z.boolean().optional().meta({ description: 'it is only recovered if `vmIds` lists it' }),
      targetId: Id.nullable(),
      targetName: z.string().nullable(),
      reason: z.string().nullable().meta({ description: 'why it cannot be recovered' }),
      changes: z.array(z.string()).meta({ description: 'what it loses, one sentence each' }),
    }),
  ),
})
export type VmRecoveryPreview = z.infer<typeof VmRecoveryPreview>

export const VmRecovery = z.strictObject({
  vmIds: z.array(Id).min(1).max(10_000).optional().meta({ description: 'when absent, all that can be recovered' }),
  targetId: TargetId,
  start: z.boolean().default(false).meta(START),
  confirmName: z.string().max(300).optional().meta({
    description:
      'name of the failed host, as confirmation that it is powered off. If it is not, a VM that may be running there corrupts its disks when it is started again',
  }),
})
export type VmRecovery = z.infer<typeof VmRecovery>
