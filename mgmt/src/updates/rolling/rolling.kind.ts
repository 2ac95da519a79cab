import { defineRecord } from '../../core/kinds/declarations.ts'
import { Plan } from './rolling.schema.ts'

/** Failover follows it, to know which host is down as planned. */
export const planRecord = defineRecord({
  key: 'settings/rolling-restart',
  schema: Plan,
  scope: 'cluster',
  identity: plan => plan.taskId,
})
