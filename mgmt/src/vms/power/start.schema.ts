import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

export const VmStartPreview = z.strictObject({
  hostId: Id.meta({ description: 'the host on which the VM would start' }),
})
export type VmStartPreview = z.infer<typeof VmStartPreview>
