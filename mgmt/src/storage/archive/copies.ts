import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { ImageService } from '../images/image.service.ts'
import type { StorageContext } from '../storage.context.ts'
import type { DiskImage, UploadedFile } from '../storage.driver.ts'
import { freeSpaceIn } from '../storage.rules.ts'
import { contentOf, verifyContent } from '../uploads/upload.verify.ts'
import { undoVolume } from '../volumes/volume.undo.ts'
import type { ArchivedFile, ArchivePort } from './archive.port.ts'
import { isCompressed } from './descriptor.ts'
import { contentOfParts, temporaryFiles } from './extract.ts'
import { asOneFile, counted } from './streams.ts'

const SECTOR = 512

/** Creates volumes and images from the files in an archive. */
export function createArchiveCopies(
  context: StorageContext,
  images: ImageService,
): Pick<ArchivePort, 'toVolume' | 'toImage' | 'removeImage'> {
  const { core, pools } = context
  const { volumes } = context.records
  type Temporary = ReturnType<typeof temporaryFiles>

  const inPlace = ({ fileId, parts }: ArchivedFile): UploadedFile => ({ folder: 'uploads', id: fileId, part: parts[0] })
  const isPacked = (file: ArchivedFile) =>
    isCompressed((position, length) => pools.filesOf(file.poolId).readUpload(inPlace(file), position, length))

  /** Extracts a single file, with its chunks joined and decompressed. */
  const extract = async (file: ArchivedFile, temporary: Temporary, task: TaskContext): Promise<UploadedFile> => {
    task.log(`Extracting ${file.name}`)
    const driver = pools.filesOf(file.poolId)
    const total = file.parts.reduce((sum, part) => sum + part.sizeBytes, 0)
    const stored = counted(contentOfParts(driver, file), done => task.progress(done, total, 'bytes'))
    const content = (await isPacked(file)) ? await driver.decompress(stored, task.signal) : stored
    const [id = ''] = await temporary.write(1, asOneFile(content))
    return { folder: 'uploads', id }
  }

  const diskIn = async (file: ArchivedFile, temporary: Temporary, poolId: string, task: TaskContext) => {
    const source = pools.filesOf(file.poolId)
    // The guest controls the first bytes, so the format must not be probed.
    if (file.isRawDisk) return await source.rawDisk(file.fileId)
    const needsExtracting = file.parts.length > 1 || (await isPacked(file))
    const whole = needsExtracting ? await extract(file, temporary, task) : inPlace(file)
    const freeSpace = freeSpaceIn(await pools.driverOf(poolId).space())
    return await source.foreignDisk(whole, { freeSpace, progress: () => {}, signal: task.signal })
  }

  /** The declared capacity applies if the file is smaller; a difference below its unit comes from rounding. */
  const capacityOf = ({ virtualSizeBytes }: DiskImage, { bytes = 0, unitBytes = 1 } = {}) =>
    bytes - virtualSizeBytes >= Math.max(SECTOR, unitBytes) ? Math.ceil(bytes / SECTOR) * SECTOR : virtualSizeBytes

  return {
    async toVolume(file, { name, owner, poolId = pools.localId() }, task) {
      const target = pools.driverOf(poolId)
      await pools.takesNew(poolId)
      const config = { poolId, sizeBytes: file.parts[0]?.sizeBytes ?? 0, description: '' }
      const record = await volumes.create({ id: newId(), name, config, phase: 'creating', hostId: core.hostId, owner })
      core.events.resource('volumes', record.id, 'created')
      try {
        await using temporary = temporaryFiles(context, file.poolId, task)
        const disk = await diskIn(file, temporary, poolId, task)
        const sizeBytes = capacityOf(disk, file.capacity)
        // A quota refuses it before the copy.
        await volumes.update(record.id, { config: { ...config, sizeBytes } })
        const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
        await target.copyToVolume(disk, record.id, sizeBytes, progress, task.signal)
        // Frees its space for the next disk.
        if (file.isRawDisk) await pools.filesOf(file.poolId).deleteUpload(file.fileId)
        const made = await target.layers.settle(record)
        await volumes.update(record.id, { phase: 'ready', config: { ...config, sizeBytes, file: made } })
        core.events.resource('volumes', record.id, 'updated')
        return { id: record.id }
      } catch (error) {
        await undoVolume(context, record)
        throw error
      }
    },

    async toImage(file, { name, projectId, description }, task) {
      const { poolId } = file
      const driver = pools.filesOf(poolId)
      await using temporary = temporaryFiles(context, poolId, task)
      const iso = await extract(file, temporary, task)
      if ((await contentOf(driver, iso, await driver.sizeOfUpload(iso))).kind !== 'iso') return undefined
      const found = await verifyContent(driver, iso, 'iso', task.signal)
      const sha256 = await driver.hashUpload(iso, (done, total) => task.progress(done, total, 'bytes'), task.signal)
      const id = newId()
      const upload = { id: iso.id, projectId, config: { poolId, description } }
      await withFreeName(name, id, free => images.adopt(id, { ...upload, name: free }, iso.id, { ...found, sha256 }))
      return { id }
    },

    async removeImage(id) {
      const record = await images.get(id).catch(error => {
        if (error instanceof ApiError && error.code === 'not_found') return undefined
        throw error
      })
      if (record !== undefined) await images.remove(id, record.revision)
    },
  }
}
