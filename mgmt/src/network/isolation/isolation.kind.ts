import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'

export const isolationRecord = defineRecord({
  key: 'settings/isolation',
  schema: z.strictObject({ format: z.literal(1), newestEarlierId: Id }),
  scope: 'installation',
})
