import { z } from 'zod'
import { Timestamp } from '../../core/api/common.schema.ts'

/** Severities of syslog, by number (RFC 5424). */
export const PRIORITIES = ['emergency', 'alert', 'critical', 'error', 'warning', 'notice', 'info', 'debug'] as const

/** A position in the journal, in journald's format. */
export const LogCursor = z.string().regex(/^[a-z0-9=;]{1,256}$/, 'use the cursor of an entry')

export const LogEntry = z.strictObject({
  cursor: LogCursor,
  at: Timestamp,
  priority: z.number().int().min(0).max(7).meta({ description: 'Severity: 0 emergency to 7 debug' }),
  message: z.string(),
  /** The message was longer than the returned part. */
  truncated: z.boolean(),
  /** Name that the program uses for itself. */
  identifier: z.string(),
  unit: z.string().nullable(),
  pid: z.number().int().nullable(),
  bootId: z.string(),
  /** Further useful fields of the entry, by their journald names. */
  fields: z.record(z.string(), z.string()),
})
export type LogEntry = z.infer<typeof LogEntry>

const boolish = /^(current|previous|[0-9a-f]{32})$/

/** Search criteria. Each value is validated so that journalctl cannot interpret it as an option. */
export const LogFilter = z.strictObject({
  unit: z
    .string()
    .max(256)
    .regex(/^[A-Za-z0-9:_.@\\][A-Za-z0-9:_.@\\-]*$/, 'use the name of a unit')
    .optional(),
  priority: z.coerce.number().int().min(0).max(7).optional().meta({ description: 'This severity and above' }),
  boot: z.string().regex(boolish, 'use "current", "previous" or the id of a boot').optional(),
  since: Timestamp.optional(),
  until: Timestamp.optional(),
  text: z
    .string()
    .min(1)
    .max(200)
    .regex(/^[^\p{Cc}]*$/u, 'use printable characters')
    .optional()
    .meta({ description: 'Text that the message contains, case-insensitive' }),
})
export type LogFilter = z.infer<typeof LogFilter>

export const LogQuery = LogFilter.extend({
  limit: z.coerce.number().int().min(1).max(1000).default(200),
  pageToken: z.string().max(512).optional(),
})
export type LogQuery = z.infer<typeof LogQuery>

/**
 * Newest first; `nextPage` continues with older entries. There is no total, because counting would read the whole
 * journal.
 */
export const LogPage = z.strictObject({
  items: z.array(LogEntry),
  nextPage: z.string().optional(),
  incomplete: z.boolean().meta({ description: 'The search timed out' }),
})
export type LogPage = z.infer<typeof LogPage>

export const LogFollowQuery = LogFilter.omit({ since: true, until: true, boot: true }).extend({
  after: LogCursor.optional().meta({ description: 'Begin after this entry; by default, with new entries' }),
})
export type LogFollowQuery = z.infer<typeof LogFollowQuery>

export const LogBoot = z.strictObject({ id: z.string(), first: Timestamp, last: Timestamp })
export type LogBoot = z.infer<typeof LogBoot>

/** Available filters: units with entries, and boots, newest first. */
export const LogSources = z.strictObject({ units: z.array(z.string()), boots: z.array(LogBoot) })
export type LogSources = z.infer<typeof LogSources>
