import { defineRecord } from '../../core/kinds/declarations.ts'
import { Lease } from './failover.schema.ts'

/** By host. */
export const leaseRecord = defineRecord({ key: 'settings/failover-lease-', schema: Lease, scope: 'cluster' })
