import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { Alert } from '../../model/alerts/alert.schema.ts'

export const StoredAlert = Alert.extend({
  format: z.literal(1),
  /** The host that raises and resolves it; null for a cluster-wide alert, which one host handles. */
  hostId: Id.nullable(),
})
export type StoredAlert = z.infer<typeof StoredAlert>
