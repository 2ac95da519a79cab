import { z } from 'zod'
import { Id, ResourceRef, Timestamp } from '../../core/api/common.schema.ts'

/** A file for download. */
export const Export = z.strictObject({
  id: Id,
  fileName: z.string(),
  of: ResourceRef.meta({ description: 'the exported VM or volume' }),
  sizeBytes: z.number(),
  createdAt: Timestamp,
  expiresAt: Timestamp.meta({ description: 'when it expires, unless it is downloaded again' }),
})
export type Export = z.infer<typeof Export>
export const ExportList = z.strictObject({ items: z.array(Export) })
