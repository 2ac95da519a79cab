import { ApiError } from '../../core/api/errors.ts'
import type { StorageContext } from '../storage.context.ts'
import type { StoredVolume } from '../storage.store.ts'

/**
 * Undoes a volume that could not be created. Its record is set to `creating` before the file is deleted: when a cluster
 * stopped responding, it may say `ready`. While that cannot be written, record and file stay as they are: a volume that
 * is not ready can be deleted by the user, and the next start of the service does it.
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
