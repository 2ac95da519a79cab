import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'

/** By pool. It exists while storage fencing is enabled, and outlasts a cluster, like the reservation on the disk. */
export const poolFencingRecord = defineRecord({
  key: 'pool-fencing/',
  schema: z.strictObject({}),
  scope: { follows: 'pools' },
})
