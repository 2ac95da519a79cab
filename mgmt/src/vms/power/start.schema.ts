import { z } from 'zod'
import { DryRunQuery, Id } from '../../core/api/common.schema.ts'
import { adminOnly } from '../../core/api/field-marks.ts'

export const VmStartPreview = z.strictObject({
  hostId: Id.meta({ description: 'the host on which the VM would start' }),
  memoryWarning: z.string().optional().meta({ description: 'the start would exceed the memory budget of that host' }),
})
export type VmStartPreview = z.infer<typeof VmStartPreview>

export const MemoryLimitQuery = DryRunQuery.extend({
  overrideMemoryLimit: adminOnly(z.enum(['true', 'false']).optional(), { unset: 'false' }).meta({
    description: 'lets an administrator exceed the memory budget of the host',
  }),
})

export const VmStartQuery = MemoryLimitQuery.extend({
  confirmNotRunning: adminOnly(z.enum(['true', 'false']).optional(), { unset: 'false' }).meta({
    description:
      'lets an administrator start a VM on shared storage without quorum, or on a removed host, by confirming that no other host uses its disks',
  }),
  takeFrom: adminOnly(z.string().min(1).max(300).optional()).meta({
    description:
      'the same when the pool names another host as the holder of a disk: the name of that host. If it does use the disk, the start corrupts it',
  }),
})

/** An administrator has confirmed that no other host uses the disks of a VM. */
export interface Vouch {
  /** The holder that the pool names. */
  readonly takeFrom?: string | undefined
}

export interface StartOverrides extends MemoryOverride {
  readonly vouch?: Vouch | undefined
}

export interface MemoryOverride {
  readonly overridesLimit?: boolean
}
