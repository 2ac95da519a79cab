import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'

export const FenceMethod = z.enum(['scsi-reservation', 'ceph-blocklist'])
export type FenceMethod = z.infer<typeof FenceMethod>

/** What a storage system knows a writer by: a reservation key, or the address of a Ceph client. */
export const AccessKey = z.strictObject({
  key: z.string(),
  /** Absent when it applies to the whole pool. */
  volumeId: Id.optional(),
})
export type AccessKey = z.infer<typeof AccessKey>
