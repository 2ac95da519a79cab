import { defineRecord } from '../../core/kinds/declarations.ts'
import { FailoverSettings, Lease } from './failover.schema.ts'

export const failoverSettingsRecord = defineRecord({
  key: 'settings/high-availability',
  schema: FailoverSettings,
  scope: 'cluster',
})

/** By host. */
export const leaseRecord = defineRecord({ key: 'settings/failover-lease-', schema: Lease, scope: 'cluster' })
