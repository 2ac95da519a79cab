import { z } from 'zod'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { UpsConfig } from './ups.schema.ts'

/* Both records belong to a host, because it has to act on them without quorum. */

const Stored = UpsConfig.extend({ password: z.string() })
export type StoredUps = z.infer<typeof Stored>

export const upsRecord = defineRecord({
  key: 'settings/ups-',
  schema: Stored,
  secrets: { password: 'ups-password' },
  scope: 'host',
})

/** Exists from the shutdown of the VMs until they have been started again. */
export const outageRecord = defineRecord({
  key: 'settings/power-outage-',
  schema: z.strictObject({ vmIds: z.array(z.string()) }),
  scope: 'host',
})
