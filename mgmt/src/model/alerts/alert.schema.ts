import { z } from 'zod'
import { Id, ListQuery, listOf, ResourceRef, Timestamp } from '../../core/api/common.schema.ts'
import { open } from '../../core/api/field-marks.ts'

/** In the order of their importance. */
export const Severity = z.enum(['info', 'warning', 'critical'])
export type Severity = z.infer<typeof Severity>

export const AlertKind = z.enum([
  'host-unreachable',
  'host-off',
  'cut-off',
  'service',
  'disk',
  'mirror',
  'pool-unreachable',
  'pool-space',
  'pool-overcommitted',
  'pool-copies',
  'processor',
  'memory',
  'rule',
  'certificate',
  'time',
  'update',
  'vm',
  'vms-restarted',
  'task',
  'backup',
])
export type AlertKind = z.infer<typeof AlertKind>

export const Acknowledgement = z.strictObject({ by: z.string(), at: Timestamp, comment: z.string() })

export const Alert = z.strictObject({
  id: Id.meta({ description: 'identifies the problem; the same each time it recurs' }),
  kind: AlertKind,
  severity: Severity,
  title: z.string(),
  message: z.string().meta({ description: 'what it means and what to do' }),
  resource: ResourceRef,
  page: z.string().meta({ description: 'page of the web UI that shows more' }),
  raisedAt: Timestamp.meta({ description: 'when the problem began; most are only reported after they have lasted' }),
  endedAt: Timestamp.nullable().meta({ description: 'null while the alert is active' }),
  changedAt: Timestamp,
  acknowledged: Acknowledgement.nullable(),
  earlier: z
    .array(z.strictObject({ raisedAt: Timestamp, endedAt: Timestamp }))
    .meta({ description: 'when the same problem occurred in the last 30 days, oldest first' }),
})
export type Alert = z.infer<typeof Alert>
export const AlertList = listOf(Alert)

export const AlertQuery = ListQuery.extend({
  present: open(z.enum(['true', 'false']).optional()).meta({
    description: 'only active alerts, or only resolved ones',
  }),
})

export const AlertAcknowledge = z.strictObject({ comment: z.string().trim().max(500).default('') })
