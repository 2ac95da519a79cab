import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { SiteGate } from '../../vms/recoverable/recoverable.port.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'

export interface RecoveryPort extends SiteGate {
  /** The standby VM that a volume belongs to. */
  standbyOf(volumeId: string): ResourceRef | undefined
  /** Adds the last dry run of its failover. That is repeated after a minute or, with `isExact`, after any change. */
  withReadiness(standby: StandbyVm, isExact: boolean): Promise<StandbyVm>
  /** Throws unless that site has taken the VM over, and may turn it into its replica. */
  requireSuperseded(vmId: string, siteId: string | null): Promise<unknown>
}
