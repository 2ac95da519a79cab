import type { ResourceRef } from '../../core/api/common.schema.ts'
import { refOf, refuseLocked, refuseUsed, type StorageContext } from '../storage.context.ts'
import type { StoredVolume } from '../storage.store.ts'
import { refuseLinkedClones } from './linked-clones.ts'

/** The resource whose task changes a volume: while it is created for a VM, that is the VM. */
export const lockedResource = (record: StoredVolume): ResourceRef =>
  (record.phase === 'creating' ? record.owner : undefined) ?? refOf('volumes', record)

/** Returns the volume if nothing keeps it from being deleted. */
export async function checkRemoval(context: StorageContext, id: string): Promise<StoredVolume> {
  const volume = await context.records.volumes.require(id)
  refuseLocked(context, lockedResource(volume))
  refuseUsed(volume.name, context.usage().usersOfVolume(id), 'Detach it first.')
  refuseUsed(volume.name, context.usage().snapshotsOfVolume(id), 'Delete the snapshots that contain it first.')
  await context.pools.usable(volume.config.poolId)
  await refuseLinkedClones(context, volume, 'These linked clones depend on it. Delete them first.')
  return volume
}
