import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'

/** What a host reports while protected VMs on it have lost a shared pool. All lists are in start order. */
const StorageLoss = z.strictObject({
  /** As in the lease. */
  generation: z.number().int(),
  vmIds: z.array(Id),
  /** Those that it kills, and does not start while they are listed. */
  evictedIds: z.array(Id),
  /** Those that are off, without pending writes. Other hosts take them over while this record is unchanged. */
  releasedIds: z.array(Id),
  /** The host is about to reset itself, and relies on this other one to stay up. */
  survivorId: Id.nullable(),
  /** What happens to the VMs, for administrators. */
  status: z.string(),
})
export type StorageLoss = z.infer<typeof StorageLoss>

/** By host. */
export const lossRecord = defineRecord({ key: 'storage-losses/', schema: StorageLoss, scope: 'cluster' })

/** By host: the VMs in the losses of others whose pools it reaches, and for which it finds a host. */
export const offerRecord = defineRecord({
  key: 'storage-offers/',
  schema: z.strictObject({ vmIds: z.array(Id) }),
  scope: 'cluster',
})
