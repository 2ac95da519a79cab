import type { Core } from '../../core/api/ports.ts'
import type { Ports } from '../../feature.ts'
import type { RecoverableVmPort } from '../../vms/recoverable/recoverable.port.ts'
import type { StandbyStates } from './standby.store.ts'

/** Replication and recovery plans build on it. */
export interface StandbyContext {
  readonly core: Core
  readonly vms: RecoverableVmPort
  readonly standbys: StandbyStates
  readonly ports: Pick<Ports, 'replicas' | 'recovery' | 'placement' | 'sites' | 'storage' | 'networks' | 'repositories'>
}

export const BY_THE_SERVICE = { name: 'system' }
