import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { volumesWithLeftovers } from '../migration/volume.leftovers.ts'
import { refOf, type StorageContext } from '../storage.context.ts'
import type { DiskFile, VolumeRef } from '../storage.driver.ts'
import type { StoredPool, StoredVolume } from '../storage.store.ts'
import { hashUpload, verifyContent } from '../uploads/upload.verify.ts'

/**
 * Recreates missing records for files in the pool. Records can be lost with a factory reset that keeps the disks, a new
 * state partition, or an old copy of the database; the file is then all that remains of the data. Its name is lost too.
 * Files with unknown content are left alone.
 */

const DESCRIPTION = 'Recovered from the pool; original name unknown.'

/** Uses the random end of the id: it begins with a timestamp, which files created together share. */
const nameFor = (id: string, label = '') => {
  const words = label.replace(/[^A-Za-z0-9._]+/g, '-').replace(/^[^A-Za-z0-9]+|[^A-Za-z0-9]+$/g, '')
  return `${words || 'found'}-${id.slice(-12)}`
}

const reasonOf = (error: unknown) => (error instanceof Error ? error.message : String(error))

/** The ids of all records of a kind, including those that only a newer version can read. */
const idsOf = async ({ records }: StorageContext, kind: 'volumes' | 'images') => new Set(await records[kind].ids())

/** Makes a recovered file the current file of a volume, and recreates its link. */
export async function setActiveFile(context: StorageContext, record: StoredVolume, file: DiskFile): Promise<void> {
  const { core, pools, records } = context
  const driver = pools.driverOf(record.config.poolId)
  const info = await driver.volumeInfo({ id: record.id, config: { file } })
  if (info === undefined || info.missing !== undefined) return
  const sizeBytes = info.virtualSizeBytes
  await records.volumes.update(record.id, ({ config }) => ({ config: { ...config, file, sizeBytes } }))
  await driver.layers.lead(record.id, file)
  core.log.warn({ volume: record.id, file: file.path }, 'restored the missing link to the active file of a volume')
}

type Listener = Pick<TaskContext, 'log' | 'progress' | 'signal'>

/**
 * Creates records for volumes without one, and returns the problems of unusable ones, which are left in place. Other
 * hosts may create and delete volumes in the pool concurrently. A record is created before its files and deleted after
 * them, so a volume in `found` (read earlier) that has no record now is either orphaned or deleted. If two hosts find
 * the same volume, only one can create its record, and only that one changes the link.
 */
export async function recoverVolumes(
  context: StorageContext,
  pool: StoredPool,
  found: VolumeRef[],
  task?: Listener,
): Promise<string[]> {
  const { core, pools, records } = context
  const driver = pools.driverOf(pool.id)
  const known = await idsOf(context, 'volumes')
  for (const id of await volumesWithLeftovers(context)) known.add(id)
  const failed = new Map<string, string>()
  const unknown = found.filter(({ id }) => !known.has(id))
  for (const [index, volume] of unknown.entries()) {
    task?.signal.throwIfAborted()
    task?.progress(index, unknown.length)
    const { id } = volume
    const file = driver.currentFile(volume)
    try {
      await driver.connect?.(file)
      await driver.layers.relocate?.(file)
      const info = await driver.volumeInfo(volume)
      if (info === undefined) throw new Error('it is missing, and contains the most recent writes')
      if (info.missing !== undefined) throw new Error(`its backing file ${info.missing} is missing`)
      const config = { poolId: pool.id, sizeBytes: info.virtualSizeBytes, description: DESCRIPTION }
      const withFile = file.path === driver.volumePath(id) ? config : { ...config, file }
      const name = nameFor(id)
      await records.volumes.create({ id, name, config: withFile, phase: 'ready', hostId: core.hostId })
      await driver.layers.lead(id, file)
      core.events.resource('volumes', id, 'created')
      core.log.warn({ volume: id, file: file.path }, 'a volume without a record was recovered')
      task?.log(`Recovered: ${name}`)
    } catch (error) {
      core.log.error({ err: error, volume: id }, 'a file without a record cannot be recovered, and is kept')
      failed.set(id, `${file.path}: ${reasonOf(error)}`)
    }
  }
  if (failed.size === 0) return []
  // Another host may have recovered or deleted them in the meantime.
  const current = new Set((await driver.findVolumes()).map(({ id }) => id))
  const recovered = await idsOf(context, 'volumes')
  return [...failed].filter(([id]) => current.has(id) && !recovered.has(id)).map(([, problem]) => problem)
}

/** Recreates the records of volumes, and their links. Unusable files are kept, and a failed task says why. */
export async function recreateVolumeRecords(
  context: StorageContext,
  pool: StoredPool,
  found: VolumeRef[],
): Promise<void> {
  const { core } = context
  const kept = await recoverVolumes(context, pool, found)
  if (kept.length === 0) return
  const spec = { kind: 'volume.take-in', title: 'Import orphaned volumes', targets: [refOf('pools', pool)] }
  const { id } = await core.tasks.start({ ...spec, requestor: 'system' }, async task => {
    for (const line of kept) task.log(line)
    throw new ApiError(
      'verification_failed',
      `${kept.length} files in the pool cannot be used as volumes, and were left in place. Restore the missing files, then reboot the host.`,
    )
  })
  // The task locks the pool.
  await core.tasks.wait(id)
}

/** Incomplete uploads become uploads again: they can be completed or discarded, and expire like others. */
export async function recreateUploadRecords(
  context: StorageContext,
  pool: StoredPool,
  ids: readonly string[],
): Promise<void> {
  const { core, pools, records } = context
  for (const id of ids) {
    try {
      const sizeBytes = await pools.filesOf(pool.id).uploadOffset(id)
      const config = { poolId: pool.id, kind: 'disk', sizeBytes, description: DESCRIPTION, sha256: null } as const
      await records.uploads.create({ id, name: nameFor(id), config, phase: 'ready', hostId: core.hostId })
      core.events.resource('uploads', id, 'created')
    } catch (error) {
      core.log.error({ err: error, upload: id }, 'a file without a record cannot be recovered, and is kept')
    }
  }
}

/**
 * Reads image files, which takes long, and creates records for those without one, as `recoverVolumes` does. Returns what
 * is wrong with the others, which are kept.
 */
export async function recoverImages(
  context: StorageContext,
  pool: StoredPool,
  found: readonly string[],
  task: TaskContext,
): Promise<string[]> {
  const { core, pools, records } = context
  const known = await idsOf(context, 'images')
  const ids = found.filter(id => !known.has(id))
  if (ids.length === 0) return []
  const driver = pools.filesOf(pool.id)
  const failed = new Map<string, string>()
  for (const id of ids) {
    const file = { folder: 'images', id } as const
    try {
      const sizeBytes = await driver.sizeOfUpload(file)
      const sha256 = await hashUpload(driver, file, { sizeBytes, sha256: null }, task)
      const { label, ...verified } = await verifyContent(driver, file, 'disk', task.signal)
      // The upload no longer exists.
      const config = { poolId: pool.id, description: DESCRIPTION, uploadId: id, sha256, ...verified } as const
      const name = nameFor(id, label)
      await records.images.create({ id, name, config, phase: 'ready', hostId: core.hostId })
      core.events.resource('images', id, 'created')
      task.log(`Recovered: ${name}`)
    } catch (error) {
      task.signal.throwIfAborted()
      core.log.error({ err: error, image: id }, 'a file without a record cannot be recovered, and is kept')
      failed.set(id, `${driver.imagePath(id)} cannot be recovered, and was left in place: ${reasonOf(error)}`)
    }
  }
  const [current, recovered] = [await driver.listImageIds(), await idsOf(context, 'images')]
  return [...failed].filter(([id]) => current.includes(id) && !recovered.has(id)).map(([, problem]) => problem)
}

/** Recreates the records of images in a task of its own. */
export async function recreateImageRecords(
  context: StorageContext,
  pool: StoredPool,
  ids: readonly string[],
): Promise<void> {
  if (ids.length === 0) return
  const spec = { kind: 'image.take-in', title: 'Import orphaned images', targets: [refOf('pools', pool)] }
  await context.core.tasks.start({ ...spec, requestor: 'system', cancellable: true }, async task => {
    for (const problem of await recoverImages(context, pool, ids, task)) task.log(problem)
  })
}
