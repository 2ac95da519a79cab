import { z } from 'zod'
import { Id, ResourceRef, Timestamp } from '../../core/api/common.schema.ts'
import { Severity } from '../../model/alerts/alert.schema.ts'
import { DeliveryFailure } from '../../model/alerts/channel.schema.ts'

/** `severity` is the one that was delivered; null while every attempt has failed. */
const SentLogEntry = z.strictObject({
  raisedAt: Timestamp,
  severity: Severity.nullable(),
  // To resolve an alert whose record is gone. A newer version has more kinds.
  kind: z.string(),
  title: z.string(),
  resource: ResourceRef,
})
export type SentLogEntry = z.infer<typeof SentLogEntry>

const Mail = z.strictObject({ id: z.string(), to: z.array(z.string()), subject: z.string(), text: z.string() })
export type Mail = z.infer<typeof Mail>

/** `to` has the recipients that are tried again. Without any, the entry only reports its failure. */
const Undelivered = Mail.extend({ failure: DeliveryFailure })
export type Undelivered = z.infer<typeof Undelivered>

/** What a channel has been sent, so that any host can continue where another has stopped. */
export const SentLog = z.strictObject({
  format: z.literal(1),
  senderId: Id.nullable(),
  lastSentAt: Timestamp.nullable(),
  /** `configuredAt` is the `updatedAt` of the channel that failed: a corrected one is retried immediately. */
  failure: DeliveryFailure.extend({ configuredAt: Timestamp }).nullable(),
  /** By alert id, until the resolution has been delivered. */
  alerts: z.record(z.string(), SentLogEntry),
  /** Emails that have reached only some recipients, oldest first. */
  undelivered: z.array(Undelivered).optional(),
})
export type SentLog = z.infer<typeof SentLog>

/** A null entry is removed. */
export const SentLogChange = SentLog.omit({ format: true })
  .extend({ alerts: z.record(z.string(), SentLogEntry.nullable()) })
  .exactPartial()
export type SentLogChange = z.infer<typeof SentLogChange>
