import { ApiError } from '../../core/api/errors.ts'
import type { StorageContext } from '../storage.context.ts'
import type { StoredVolume } from '../storage.store.ts'

/**
 * Rolls back a volume that could not be created. Its record is set to `creating` before the file is deleted, because
 * after a commit with an unknown outcome it may say `ready`. If that write fails, record and file are left in place:
 * the user can delete a volume that is not ready, and so does the next start of the service.
 */
export async function undoVolume({ core, pools, records }: StorageContext, volume: StoredVolume): Promise<void> {
  try {
    await records.volumes.update(volume.id, { phase: 'creating' })
  } catch (error) {
    if (!(error instanceof ApiError) || error.code !== 'unavailable') throw error
    core.log.warn({ err: error, volume: volume.id }, 'an incomplete volume remains until the next start')
    return
  }
  await pools.driverOf(volume.config.poolId).deleteVolume(volume)
  await records.volumes.delete(volume.id)
  core.events.resource('volumes', volume.id, 'deleted')
}
