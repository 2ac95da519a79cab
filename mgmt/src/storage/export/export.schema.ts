import { z } from 'zod'
import { Id, ResourceRef, Timestamp } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'

export const ExportQuery = z.strictObject({
  poolId: refersTo('pools', Id).optional().meta({
    description:
      'the pool that stores the file until it is downloaded; by default that of each volume, or another with enough free space',
  }),
})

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
