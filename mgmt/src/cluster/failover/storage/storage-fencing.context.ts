import type { Core } from '../../../core/api/ports.ts'
import type { PoolFencePort } from '../../../storage/fencing/fence.port.ts'
import type { BmcContext } from '../bmc/bmc.context.ts'
import type { VmDisk } from './storage-fencing.store.ts'

export interface FencedStorage extends PoolFencePort {
  disksOf(vmId: string): Promise<VmDisk[] | undefined>
}

export interface StorageFencingContext extends Omit<BmcContext, 'core' | 'driver' | 'bmcOf'> {
  readonly core: Pick<Core, 'hostId' | 'log' | 'roles' | 'store' | 'tasks' | 'workers'>
  readonly storage: FencedStorage
}
