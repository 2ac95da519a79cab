import { z } from 'zod'
import { Id } from '../../../core/api/common.schema.ts'
import { AccessKey, FenceMethod } from '../../../storage/fencing/fence.schema.ts'

export const PoolFencingSettings = z.strictObject({
  enabled: z
    .boolean()
    .meta({ description: 'Revoke the access of a failed host to the pool, to restart its VMs sooner' }),
})
export type PoolFencingSettings = z.infer<typeof PoolFencingSettings>

export const PoolFencing = PoolFencingSettings.extend({
  poolId: Id,
  poolName: z.string(),
  method: FenceMethod,
  hosts: z
    .array(
      z.strictObject({
        id: Id,
        name: z.string(),
        fenced: z.boolean().meta({ description: 'It has failed, and regains its access when it is back' }),
        problem: z.string().nullable().meta({ description: 'Why it cannot be fenced through this pool' }),
      }),
    )
    .meta({ description: 'Empty while it is disabled' }),
})
export type PoolFencing = z.infer<typeof PoolFencing>

export const PoolFencingList = z.strictObject({ items: z.array(PoolFencing) })

/** How a host writes to a pool. Without a problem, it has no other keys, and is not about to register any. */
export const Registration = z.strictObject({
  keys: z.array(AccessKey),
  problem: z.string().nullable(),
  /** It is void after fencing was disabled, because hosts do not record their keys then. */
  settingRevision: z.number().int(),
})
export type Registration = z.infer<typeof Registration>
