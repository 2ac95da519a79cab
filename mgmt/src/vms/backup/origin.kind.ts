import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { FormerAddresses } from './origin.schema.ts'

const Readdressing = z.strictObject({
  former: FormerAddresses,
  /** What the guest agent has yet to run. The adapters stay disconnected until then. */
  pending: z.strictObject({ commands: z.array(z.string()), nicIds: z.array(Id) }).optional(),
})
export type Readdressing = z.infer<typeof Readdressing>

/** By the id of a VM that a failover has given other addresses. Requires level 4. */
export const readdressingRecord = defineRecord({
  key: 'settings/readdressing-',
  schema: Readdressing,
  scope: { follows: 'vms' },
})
