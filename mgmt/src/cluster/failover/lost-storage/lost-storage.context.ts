import type { Core } from '../../../core/api/ports.ts'
import type { Revised } from '../../../core/kinds/record-store.ts'
import type { LostStorageResponse } from '../../../model/members/failover.schema.ts'
import type { Member } from '../../../model/members/member.kind.ts'
import type { PoolAccess, PoolAccessPort } from '../../../storage/storage.port.ts'
import type { FailoverPort, LostStoragePort, TakeOverPreviewPort } from '../../../vms/failover/failover.port.ts'
import type { Times, Watch } from '../failover.rules.ts'
import type { GuardDriver } from '../guard/guard.driver.ts'
import type { Protections } from '../protection.ts'
import type { SelfFencing } from '../self-fencing.ts'
import type { FencedStorage } from '../storage/storage-fencing.context.ts'
import type { StorageLoss } from './lost-storage.kind.ts'

export interface LostStorageParts {
  readonly core: Pick<Core, 'hostId' | 'log' | 'store' | 'tasks' | 'workers'>
  readonly times: Times
  readonly guard: Pick<GuardDriver, 'now' | 'order' | 'state'>
  readonly fencing: Pick<SelfFencing, 'keepOff' | 'evict' | 'ownVms'>
  readonly protections: Pick<Protections, 'of'>
  readonly storage: Pick<FencedStorage, 'disksOf'> & PoolAccessPort
  vms(): FailoverPort & LostStoragePort & TakeOverPreviewPort
  /** Also `disabled` without high availability. */
  response(): LostStorageResponse
  generation(): number
  members(): readonly Member[]
  watch(): Watch
  isInContact(hostId: string): boolean
}

export interface LostStorageContext extends LostStorageParts {
  /** By host. */
  readonly losses: ReadonlyMap<string, Revised<StorageLoss>>
  /** The working hosts that offer to take a VM over, in the same order on all hosts. */
  offersFor(vmId: string): string[]
  /** The shared pools in which a VM has disks; undefined for any other pool. */
  poolsOf(vmId: string): Promise<(PoolAccess | undefined)[]>
}
