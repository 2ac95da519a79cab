import { untouchableIds } from '../disputed-files.ts'
import type { ImageService } from '../images/image.service.ts'
import { noteLeftovers } from '../migration/volume.leftovers.ts'
import type { StorageContext } from '../storage.context.ts'
import { hasFiles } from '../storage.driver.ts'
import type { StoredImage, StoredPool, StoredVolume } from '../storage.store.ts'
import { scratchFiles } from '../uploads/upload.scratch.ts'
import { recreateImageRecords, recreateUploadRecords, recreateVolumeRecords, setActiveFile } from './record.recovery.ts'

/**
 * Reconciles files and records after a crash. Runs before any other operation on the pool. **It deletes only what a
 * record of this host marks as unfinished work**: a volume or an image in the phase `creating` or `deleting`, or a
 * scratch file. Each such record is durable before its file exists and is deleted after it, so no crash leaves a file
 * without one. A file without a record is therefore all that is left of a user's data: the records were lost, or the
 * pool was copied here. It gets a record, or is left in place, and a task reports why.
 */
export async function recoverStorage(context: StorageContext, images: ImageService, pool: StoredPool): Promise<void> {
  const { core, pools, records } = context
  const driver = pools.driverOf(pool.id)
  // Another installation may use it too: there, volumes without a record are only recovered on request.
  const isShared = pool.config.shared === true
  const volumeIds = await driver.listVolumeIds()
  const found = isShared ? [] : await driver.findVolumes()
  /** Volumes whose files are deleted here. */
  const removed = new Set<string>()
  const disputed = await untouchableIds(context, pool.id)
  /** What another host started is completed by that host. */
  const isOurs = (record: StoredVolume | StoredImage) =>
    record.config.poolId === pool.id && record.hostId === core.hostId && !disputed.has(record.id)

  const recoverVolume = async (record: StoredVolume) => {
    if (record.phase !== 'ready') {
      core.log.warn({ volume: record.id, name: record.name, phase: record.phase }, 'removing an unfinished volume')
      await noteLeftovers(context, record)
      await driver.deleteVolume(record)
      await records.volumes.delete(record.id)
      removed.add(record.id)
      core.events.resource('volumes', record.id, 'deleted')
      return
    }
    const { claimedBytes, ...config } = record.config
    if (claimedBytes !== undefined) await records.volumes.update(record.id, { config })
    const info = await driver.volumeInfo(record).catch(() => null)
    if (info === null) return
    // Any file other than the one in the record is older: the VM would continue without its latest data.
    const file = record.config.file ?? found.find(({ id }) => id === record.id)?.config?.file
    if (file !== undefined && (info === undefined || !volumeIds.includes(record.id)))
      return await setActiveFile(context, record, file)
    if (info === undefined || info.virtualSizeBytes <= record.config.sizeBytes) return
    // The volume was enlarged, and the service ended before the record was updated.
    await records.volumes.update(record.id, { config: { ...config, sizeBytes: info.virtualSizeBytes } })
  }

  const volumes = (await records.volumes.list()).filter(isOurs)
  await driver.layers.removeUnfinished?.(new Set(volumes.map(({ id }) => id)))
  for (const record of volumes) await recoverVolume(record)
  for (const record of (await records.images.list()).filter(isOurs)) await images.finishInterrupted(record)
  if (hasFiles(driver)) await scratchFiles(context).discardAll(pool.id)
  if (isShared) return

  /** Files first: a record is written before its file, so that a file without a record really has none. */
  const withoutRecord = async (kind: 'images' | 'uploads', files: readonly string[]) => {
    const known = new Set((await records[kind].list()).map(record => record.id))
    return files.filter(id => !known.has(id))
  }
  await recreateVolumeRecords(
    context,
    pool,
    found.filter(({ id }) => !removed.has(id)),
  )
  if (!hasFiles(driver)) return
  // After the cleanup, so that what it deleted is not reported as lost.
  await recreateUploadRecords(context, pool, await withoutRecord('uploads', await driver.listUploadIds()))
  await recreateImageRecords(context, pool, await withoutRecord('images', await driver.listImageIds()))
}
