import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { formatSize } from '../../core/lib/size.ts'
import { withFreeName } from '../../core/store/own.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { inspections } from '../content/inspections.parser.ts'
import type { ImageService } from '../images/image.service.ts'
import type { StorageContext } from '../storage.context.ts'
import type { DiskImage, UploadedFile } from '../storage.driver.ts'
import { freeSpaceIn } from '../storage.rules.ts'
import { checkWhole, contentOf, diskInspector, verifyContent } from '../uploads/upload.verify.ts'
import { undoVolume } from '../volumes/volume.undo.ts'
import type { ArchivedExtent, ArchivedFile, ArchivePort } from './archive.port.ts'
import { isCompressed } from './descriptor.ts'
import { contentOfParts, temporaryFiles } from './extract.ts'
import { asOneFile, counted } from './streams.ts'

const SECTOR = 512
const MIB = 2 ** 20

const refused = (reason: string) => new ApiError('verification_failed', reason)

/** An archive has several files, so a refusal has to say which one it is about. */
const naming = ({ name }: ArchivedFile, error: unknown) =>
  error instanceof ApiError && error.code === 'verification_failed'
    ? new ApiError(error.code, `${name}: ${error.message}`, { cause: error })
    : error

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

  /** A VMware disk of several files, after a check that none of its sparse extents lacks data. */
  const chainIn = async (file: ArchivedFile, layers: ArchivedExtent[][], temporary: Temporary, task: TaskContext) => {
    const source = pools.filesOf(file.poolId)
    for (const { name, part } of layers.flat().filter(({ format }) => format !== 'flat')) {
      task.log(`Checking ${name}`)
      const fault = await source.inspect(inspections.sparseFault, part.sizeBytes, async (position, length) => {
        task.signal.throwIfAborted()
        return await source.readUpload({ folder: 'uploads', id: file.fileId, part }, position, length)
      })
      if (fault !== undefined) throw refused(`Its file ${name} is ${fault}. Copy it again while the VM is off.`)
    }
    const ids = await temporary.reserve(layers.length)
    const [top, ...parents] = layers.map((extents, index) => ({ descriptorId: ids[index] ?? '', extents }))
    if (top === undefined) throw refused('This disk has no extents.')
    return await source.vmdkDisk(file.fileId, [top, ...parents])
  }

  const diskIn = async (file: ArchivedFile, temporary: Temporary, poolId: string, task: TaskContext) => {
    const source = pools.filesOf(file.poolId)
    // The guest controls the first bytes, so the format must not be probed.
    if (file.isRawDisk) return await source.rawDisk(file.fileId)
    if (file.layers !== undefined) return await chainIn(file, file.layers, temporary, task)
    const needsExtracting = file.parts.length > 1 || (await isPacked(file))
    const whole = needsExtracting ? await extract(file, temporary, task) : inPlace(file)
    const freeSpace = freeSpaceIn(await pools.driverOf(poolId).space())
    return await source.foreignDisk(whole, { freeSpace, progress: () => {}, signal: task.signal })
  }

  /** The size of the volume. Throws when a part of the disk is missing, or no VM can use it. */
  const capacityOf = async (disk: DiskImage, file: ArchivedFile, signal: AbortSignal) => {
    const { bytes = 0, unitBytes = 1 } = file.capacity ?? {}
    const inspect = diskInspector(pools.filesOf(file.poolId), disk, signal)
    const missing = bytes - disk.virtualSizeBytes
    // A difference below the unit may come from rounding.
    const isShort = missing >= Math.max(SECTOR, unitBytes)
    const isRaw = disk.format === 'raw'
    // Other formats and ISOs state their size and show when they are truncated, and an OVF may ask for a larger disk.
    const statesNoSize = isRaw && !file.isRawDisk && (await inspect(inspections.cd, undefined)) === undefined
    const sizes = `it has ${formatSize(disk.virtualSizeBytes)} of the ${formatSize(bytes)} that the OVF declares`
    const incomplete = `This raw disk is incomplete: ${sizes}. Export or copy the VM again.`
    if (statesNoSize && isShort) throw refused(incomplete)
    const isComplete = file.isRawDisk || (!isRaw && !isShort && bytes > 0)
    const doubt = statesNoSize && missing >= MIB ? incomplete : undefined
    const reason = await inspect(inspections.whyUnusableDisk, { sizeBytes: disk.virtualSizeBytes, isComplete, doubt })
    if (reason !== undefined) throw refused(reason)
    return isShort ? Math.ceil(bytes / SECTOR) * SECTOR : disk.virtualSizeBytes
  }

  return {
    async toVolume(file, { name, owner, poolId = pools.localId() }, task) {
      const target = pools.driverOf(poolId)
      await pools.takesNew(poolId)
      const config = { poolId, sizeBytes: file.parts[0]?.sizeBytes ?? 0, description: '' }
      const record = await volumes.create({ id: newId(), name, config, phase: 'creating', hostId: core.hostId, owner })
      core.events.resource('volumes', record.id, 'created')
      try {
        await using temporary = temporaryFiles(context, file.poolId, record, task)
        const disk = await diskIn(file, temporary, poolId, task)
        const sizeBytes = await capacityOf(disk, file, task.signal)
        // A quota refuses it before the copy.
        await volumes.update(record.id, { config: { ...config, sizeBytes } })
        const progress = (done: number, total: number) => task.progress(done, total, 'bytes')
        await target.copyToVolume(disk, record.id, sizeBytes, progress, task.signal)
        // Frees its space for the next disk.
        if (file.isRawDisk) await pools.filesOf(file.poolId).deleteUpload(file.fileId)
        const made = await target.layers.ensurePermanentName(record)
        await volumes.update(record.id, { phase: 'ready', config: { ...config, sizeBytes, file: made } })
        core.events.resource('volumes', record.id, 'updated')
        return { id: record.id }
      } catch (error) {
        await undoVolume(context, record)
        throw naming(file, error)
      }
    },

    async toImage(file, { name, projectId, description }, task) {
      const { poolId } = file
      const driver = pools.filesOf(poolId)
      await using temporary = temporaryFiles(context, poolId, { projectId }, task)
      const iso = await extract(file, temporary, task)
      const content = await contentOf(driver, iso, await driver.sizeOfUpload(iso))
      if (content.kind === 'disk' && (content.format !== 'raw' || content.isKnown)) {
        throw refused(
          `${file.name} is in a CD drive, but is a disk, whose data would be lost. Attach it as a disk, and export the VM again.`,
        )
      }
      if (content.kind !== 'iso') return undefined
      const found = await verifyContent(driver, iso, 'iso', task.signal)
      await checkWhole(driver, iso.id, found, task.signal).catch(error => Promise.reject(naming(file, error)))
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
