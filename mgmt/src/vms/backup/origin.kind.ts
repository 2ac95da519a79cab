import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'
import { FormerAddresses, OmittedMacs } from './origin.schema.ts'

const Arrived = z.strictObject({
  /** The security groups that it got in place of those of its former site. */
  groupIds: z.array(Id),
  former: FormerAddresses.optional(),
  /** Requires level 5. */
  omittedMacs: OmittedMacs.optional(),
  /** What the guest agent has yet to run. The adapters stay disconnected until then. */
  pending: z.strictObject({ commands: z.array(z.string()), nicIds: z.array(Id) }).optional(),
})
export type Arrived = z.infer<typeof Arrived>

/** By the id of a VM: what its failover has changed, and its failback undoes. */
export const arrivedRecord = defineRecord({
  key: 'settings/taken-over-vm-',
  schema: Arrived,
  scope: { follows: 'vms' },
})
