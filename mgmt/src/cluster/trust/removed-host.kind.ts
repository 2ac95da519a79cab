import { z } from 'zod'
import { Id, Timestamp } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { Leftover } from '../failover/vm-failover.kind.ts'

/** A host of an earlier version could not learn of its removal once it is locked out. */
export const LOCK_OUT_LEVEL = 5

/** A host that was removed without its knowledge, by its id, until it joins again. */
export const removedHostRecord = defineRecord({
  key: 'removed-hosts/',
  schema: z.strictObject({
    name: z.string(),
    removedAt: Timestamp,
    /** The member that has removed it. */
    byId: Id,
    /** The keys have been rotated since. */
    isLockedOut: z.boolean(),
    /** Of the cluster at the time. */
    generation: z.number().int(),
    taken: z.array(Leftover),
  }),
  scope: 'cluster',
})
