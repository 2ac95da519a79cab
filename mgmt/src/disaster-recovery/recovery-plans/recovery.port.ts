import type { ResourceRef } from '../../core/api/common.schema.ts'
import type { ReturningVm, SiteGate, StoredVm } from '../../vms/recoverable/recoverable.port.ts'
import type { StoredStandby } from '../standby/standby.kind.ts'
import type { StandbyVm } from '../standby/standby.schema.ts'
import type { Lock } from './holder/holder.rules.ts'
import type { Claim } from './plan.kind.ts'

/** How the failover of a standby makes this site the holder of its VM, in the order of the calls. */
export interface HolderPort {
  lockOf(vm: StoredVm): Promise<Lock | undefined>
  /** Throws the refusal of a site that runs the VM. Undefined for a VM without copies at other sites. */
  prepareClaim(identity: string, standby: StoredStandby): Promise<Claim | undefined>
  /** For the VM that the standby has become. It can be repeated. */
  claim(vmId: string, claim: Claim | undefined): Promise<void>
  /** Lets the sites that respond disconnect their VMs. A silent one asks by itself later. */
  announce(vmId: string, standby: StoredStandby): Promise<void>
}

export interface RecoveryPort extends SiteGate, HolderPort {
  /** The standby VM that a volume belongs to. */
  standbyOf(volumeId: string): ResourceRef | undefined
  returningVms(name?: string): Promise<ReturningVm[]>
  /** Adds the last dry run of its failover. That is repeated after a minute or, with `isExact`, after any change. */
  withReadiness(standby: StandbyVm, isExact: boolean): Promise<StandbyVm>
  /** Throws unless that site has taken the VM over, and may turn it into its replica. */
  requireSuperseded(vmId: string, siteId: string | null): Promise<unknown>
}
