import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'

export const POOL_HOLD_LEVEL = 5
export const CHANGING_NETWORK = 'pool.change-network'

/** No host starts a VM in the pool with this id. Its task renews it, so it ends by itself after a crash. */
export const poolHoldRecord = defineRecord({
  key: 'settings/pool-hold-',
  schema: z.strictObject({ until: z.number() }),
  scope: 'cluster',
})
