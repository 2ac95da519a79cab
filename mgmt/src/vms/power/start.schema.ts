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

export interface MemoryOverride {
  readonly overridesLimit?: boolean
}
