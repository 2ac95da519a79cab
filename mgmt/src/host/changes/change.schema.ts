import { z } from 'zod'
import { Id, listOf, Timestamp } from '../../core/api/common.schema.ts'

/** Settings that can lock the administrator out. */
export const ChangeKind = z.enum([
  'management-network',
  'certificate',
  'host-name',
  'firewall',
  'host-networks',
  'interface-tuning',
  'kernel',
])
export type ChangeKind = z.infer<typeof ChangeKind>

/**
 * `applying`: recorded, being applied. `waiting`: applied, reverted automatically unless confirmed. `confirming`,
 * `reverting`: decided, in progress. `confirmed`, `reverted`: ended.
 */
export const ChangeStatus = z.enum(['applying', 'waiting', 'confirming', 'confirmed', 'reverting', 'reverted'])
export type ChangeStatus = z.infer<typeof ChangeStatus>

/** A pending change. A host has at most one; the last one remains readable. */
export const Change = z.strictObject({
  id: Id,
  hostId: Id,
  kind: ChangeKind,
  title: z.string(),
  requestor: z.string(),
  status: ChangeStatus,
  confirmWithinSeconds: z.number().int(),
  /** Measured by the host, so that the client's clock does not matter; null unless `waiting`. */
  remainingSeconds: z.number().nullable(),
  /** Why it was reverted, or why it cannot be reverted. */
  reason: z.string().nullable(),
  /** Addresses of the host while the change is applied; empty when they do not change. */
  addresses: z.array(z.string()),
  createdAt: Timestamp,
  endedAt: Timestamp.nullable(),
})
export type Change = z.infer<typeof Change>
export const ChangeList = listOf(Change)
