import type { ResourceRef } from '../core/api/common.schema.ts'
import { ApiError } from '../core/api/errors.ts'
import type { Core } from '../core/api/ports.ts'
import type { ImportPort, StorageUsagePort } from '../vms/vm.port.ts'
import type { Bin } from './bin/bin.ts'
import type { Claims } from './claims/claims.ts'
import type { PoolService } from './pools/pool.service.ts'
import type { FileQuota } from './quota/file-quota.ts'
import type { StorageRecords, StoredVolume } from './storage.store.ts'

/** Shared by the parts of the storage service. */
export interface StorageContext {
  readonly core: Core
  readonly pools: PoolService
  readonly records: StorageRecords
  readonly claims: Claims
  readonly quota: FileQuota
  readonly bin: Bin
  /** Read late, because the service for VMs is created after this one. */
  readonly usage: () => StorageUsagePort
  readonly imports: () => ImportPort
  /** Milliseconds since 1970. */
  readonly now: () => number
}

/** This host's view of a volume: during an incoming live migration, that is the copy in the target pool. */
export function localVolume({ core, pools }: StorageContext, record: StoredVolume): StoredVolume {
  const { leftIn, file: _, ...config } = record.config
  const isComing = !core.owns(record) && leftIn?.next !== undefined && pools.ids().includes(leftIn.poolId)
  return isComing ? { ...record, config: { ...config, poolId: leftIn.poolId } } : record
}

/** Id of the task that currently uses a resource. */
export function taskOn(context: StorageContext, id: string): string | null {
  return context.core.tasks.holder(id)?.id ?? null
}

/** Throws `locked` when a task uses the resource, and names the task. */
export function refuseLocked(context: StorageContext, ref: ResourceRef): void {
  context.core.tasks.assertFree(ref)
}

/** Throws `in_use` when there are users, and names them. */
export function refuseUsed(name: string, users: readonly ResourceRef[], advice: string): void {
  if (users.length === 0) return
  const names = users.map(user => `"${user.name}"`).join(', ')
  throw new ApiError('in_use', `"${name}" is used by ${names}. ${advice}`, { details: { usedBy: users } })
}

export const refOf = (kind: string, record: { id: string; name: string }): ResourceRef => ({
  kind,
  id: record.id,
  name: record.name,
})
