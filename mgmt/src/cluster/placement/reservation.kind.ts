import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { defineRecord } from '../../core/kinds/declarations.ts'

/** A migration that is queued or under way, with what its VM will need on the target host. */
const Reservation = z.strictObject({
  vmId: Id,
  /** The source host, which alone writes the record, and its version at that time. */
  hostId: Id,
  version: z.string(),
  targetId: Id,
  cpus: z.number(),
  memoryMiB: z.number(),
  /** Whether the VM will run there. */
  isOn: z.boolean(),
  /** Orders the queue. */
  position: z.number(),
  isQueued: z.boolean(),
})
export type Reservation = z.infer<typeof Reservation>

export const reservationRecord = defineRecord({
  key: 'settings/migration-reservation-',
  schema: Reservation,
  scope: 'cluster',
  hasOneWriter: true,
})

/** Written with each reservation, so that of two hosts that decide on the same state, only one succeeds. */
export const reservationSentinel = defineRecord({
  key: 'settings/migration-queue',
  schema: z.strictObject({ lastId: Id }),
  scope: 'cluster',
})
