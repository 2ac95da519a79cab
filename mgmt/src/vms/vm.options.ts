import type { RepositoryPort } from '../backups/repository.port.ts'
import type { MemberPort } from '../core/api/peers.ts'
import type { ReturningVms } from '../model/vms/returning.rules.ts'
import type { SiteGate } from './context/start-gate.ts'
import type { VolumeHolders } from './context/volume-holders.ts'
import type { FailoverTimes } from './failover/start.ts'

export interface VmServiceOptions {
  /** How long a guest may take to shut down, in milliseconds. */
  shutdownMs?: number
  /** How long the guest of a clone may take until its agent responds. */
  agentMs?: number
  failoverTimes?: FailoverTimes | undefined
  /** Runs before the service starts; the simulator creates its VMs here. */
  prepare?: (() => Promise<void>) | undefined
  /** The other hosts of the cluster. */
  peers?: () => MemberPort
  repositories?: (() => RepositoryPort) | undefined
  standbyOf?: VolumeHolders['holderOf']
  returningVms?: ReturningVms
  isSuperseded?: () => Promise<boolean>
  siteGate?: () => SiteGate
}
