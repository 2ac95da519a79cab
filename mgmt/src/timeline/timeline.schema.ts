import { z } from 'zod'
import { Id, ListQuery, ResourceRef, Timestamp } from '../core/api/common.schema.ts'

export const TimelineKind = z.enum(['task', 'failover', 'alert', 'audit'])
export type TimelineKind = z.infer<typeof TimelineKind>

export const TimelineStatus = z
  .enum(['running', 'succeeded', 'failed', 'cancelled', 'refused', 'critical', 'warning', 'info', 'resolved'])
  .meta({ description: 'of a task or request; for an alert its severity when it was raised, or resolved' })
export type TimelineStatus = z.infer<typeof TimelineStatus>

export const FieldChange = z.strictObject({
  field: z.string().meta({ description: 'dotted path, for example memoryMiB' }),
  from: z.string().nullable(),
  to: z.string().nullable(),
  hidden: z.boolean().meta({ description: 'the field was set, but its values are not recorded: it may be a secret' }),
})
export type FieldChange = z.infer<typeof FieldChange>

export const TimelineEntry = z.strictObject({
  id: z.string(),
  at: Timestamp.meta({ description: 'for a task, when it ended; while it runs, when it was created' }),
  kind: TimelineKind,
  status: TimelineStatus,
  sentence: z.string(),
  message: z.string().nullable().meta({ description: 'why it failed, or what an alert means' }),
  user: z.string().nullable(),
  host: ResourceRef.nullable().meta({ description: 'the host that recorded it, or that an alert is about' }),
  objects: z.array(ResourceRef).meta({ description: 'with the names that they had at the time' }),
  changes: z.array(FieldChange),
  page: z.string().optional().meta({ description: 'for an alert: page of the web UI that shows more' }),
  task: z
    .strictObject({
      id: Id,
      kind: z.string(),
      createdAt: Timestamp,
      log: z.array(z.strictObject({ at: Timestamp, message: z.string() })).meta({ description: 'its last lines' }),
    })
    .optional(),
  request: z
    .strictObject({
      id: z.string(),
      recordId: z.number().int().meta({ description: '`id` in the list of audit records' }),
      action: z.string(),
      target: z.string(),
      from: z.string(),
      status: z.number().int(),
      taskId: z.string().optional(),
    })
    .optional(),
  sealedAt: Timestamp.optional().meta({ description: 'an earlier version recorded it; it was chained at this time' }),
  removed: z
    .strictObject({ seq: z.number().int(), hash: z.string() })
    .optional()
    .meta({ description: 'the last record that retention removed from the chain of this entry' }),
})
export type TimelineEntry = z.infer<typeof TimelineEntry>

export const TimelineGap = z.strictObject({
  hostId: Id,
  hostName: z.string(),
  reason: z.enum(['not-responding']),
  copiedUntil: Timestamp.nullable().meta({ description: 'its newest record on other hosts; null without copies' }),
  copiedSince: Timestamp.nullable().meta({ description: 'set when older records were not copied, or were removed' }),
})
export type TimelineGap = z.infer<typeof TimelineGap>

export const Timeline = z.strictObject({
  items: z.array(TimelineEntry),
  nextPage: z.string().optional(),
  gaps: z.array(TimelineGap).meta({ description: 'hosts whose records may be missing' }),
})
export type Timeline = z.infer<typeof Timeline>

const someOf = ({ options }: { options: readonly string[] }) => {
  const text = `one or more of ${options.join(', ')}, separated by commas`
  const isKnown = (list: string) => list.split(',').every(each => options.includes(each.trim()))
  return z.string().max(200).refine(isKnown, `specify ${text}`).optional().meta({ description: text })
}

const moment = (description: string) =>
  z
    .union([z.iso.datetime({ offset: true }), z.iso.date()], 'specify a time such as 2026-03-01T22:00:00Z, or a date')
    .optional()
    .meta({ description })

const FILTERS = {
  since: moment('not before this time; a date means its start in UTC'),
  until: moment('before this time'),
  hostId: Id.optional().meta({ description: 'recorded by this host, or about it' }),
  status: someOf(TimelineStatus),
  user: z.string().max(200).optional(),
  object: z.string().max(200).optional().meta({ description: 'id or whole name, also of a deleted object' }),
  search: z.string().max(200).optional().meta({ description: 'part of the sentence or the action; case is ignored' }),
}

export const TimelineQuery = ListQuery.extend({ ...FILTERS, kind: someOf(TimelineKind) })
export type TimelineQuery = z.infer<typeof TimelineQuery>

export const AuditExportQuery = z.strictObject({ ...FILTERS, format: z.enum(['jsonl', 'csv']).default('jsonl') })
export type AuditExportQuery = z.infer<typeof AuditExportQuery>

export const AuditRetention = z.strictObject({
  days: z.number().int().min(30).max(3650).meta({ description: 'older audit records and tasks are deleted' }),
})
export type AuditRetention = z.infer<typeof AuditRetention>
