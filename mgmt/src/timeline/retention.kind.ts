import { defineRecord } from '../core/kinds/declarations.ts'
import { AuditRetention } from './timeline.schema.ts'

export const retentionRecord = defineRecord({
  key: 'settings/audit-retention',
  schema: AuditRetention,
  scope: 'installation',
})
