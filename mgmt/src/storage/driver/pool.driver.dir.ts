import { dirname, join } from 'node:path'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { withDiskSocket, withDiskWriter } from '../../system/disks/disk-writer.ts'
import { removeBrokenBitmaps } from '../../system/disks/qemu-img.bitmaps.ts'
import * as qemuLayers from '../../system/disks/qemu-img.layers.ts'
import * as qemuImg from '../../system/disks/qemu-img.ts'
import { isTooLarge, packVmdk } from '../../system/disks/vmdk/pack.ts'
import * as files from '../../system/files/files.ts'
import { inspections } from '../content/inspections.parser.ts'
import { PoolFull } from '../pools/pool.full.ts'
import { aboveReserve } from '../pools/pool.reserve.ts'
import type { DiskFile, PoolDriver } from '../storage.driver.ts'
import { freeSpaceIn, usableBytesIn } from '../storage.rules.ts'
import { createLayerFiles } from './layer.files.ts'
import { layerLengths } from './layer.length.ts'
import { identicalFiles, overlayCreator } from './layer.overlay.ts'
import { applyRemedy, checkIntegrity, measured, measuredForeign, readingForeign } from './pool.convert.ts'
import { createFilePool } from './pool.files.ts'
import { baseOf, chainOf } from './volume.files.ts'

export interface DirPoolOptions {
  root: string
  /** The pool has its own file system. When that is not mounted, nothing may be written to the directory below. */
  requireMount: boolean
  /** Milliseconds of silence after which an upload's connection is closed. */
  uploadIdleMs?: number
  log?: Pick<Core['log'], 'warn'> | undefined
}

/**
 * File systems that a pool must not share when it has its own: the root file system, the state, and the one that
 * contains the mount points.
 */
const NOT_A_POOL = ['/', '/var', '/run']

const refused = (reason: string) => new ApiError('verification_failed', reason)

function explainTooLarge(cause: unknown): never {
  if (!isTooLarge(cause)) throw cause
  const message = 'An OVA can hold at most 2 TiB of compressed data for each disk. Export the volume instead.'
  throw new ApiError('illegal_state', message, { cause })
}

/** A file that is missing or locked is reported by the step that needs it. */
const repairBitmaps = (file: DiskFile) => removeBrokenBitmaps(file).catch(() => {})

/**
 * Runs `make` for a new file; when that fails in any way, the file is deleted and a full disk is reported as
 * `no_space`.
 */
async function removeOnFailure(path: string, make: () => Promise<void>, { isMovedNext = false } = {}): Promise<void> {
  try {
    await make()
    await files.sync(path)
    // Moving it, or `layers.ensurePermanentName`, syncs the directory.
    if (!isMovedNext) await files.sync(dirname(path))
  } catch (error) {
    await files.remove(path)
    if (qemuImg.ranOutOfSpace(error) || files.isNoSpace(error)) throw new PoolFull(error)
    throw error
  }
}

/** A pool of qcow2 files in a directory: `<root>/{volumes,images,uploads}/<id>.<suffix>`. */
export function createDirPool(options: DirPoolOptions): PoolDriver {
  const space = () => files.spaceOf(options.root)
  const pool = createFilePool({ ...options, isFull: async () => usableBytesIn(await space()) === 0 })
  let prepared = false
  let hasReflinks: boolean | undefined
  const { isLong, makeLong } = layerLengths(options.root)
  const makeNewLong = (path: string) => makeLong({ path, format: 'qcow2' }, { isNew: true })

  /** Refuses all operations while the pool's file system is missing; creates the directories at first use. */
  const online = async () => {
    if (options.requireMount) {
      for (const other of NOT_A_POOL) {
        if (await files.onSameFileSystem(options.root, other)) {
          prepared = false
          throw new ApiError('unavailable', 'The disk of this pool is not mounted. See "Troubleshooting" in the help.')
        }
      }
    }
    if (!prepared) await pool.prepare()
    prepared = true
  }

  /** Creates a large file, without using the reserve for running VMs. */
  const fill = async (path: string, signal: AbortSignal, make: (signal: AbortSignal) => Promise<void>) => {
    await online()
    await removeOnFailure(path, () => aboveReserve(space, signal, make))
  }

  /** Runs a tool that copies between layers and reports its progress in percent. */
  const copying = async (
    copy: (percent: (done: number) => void) => Promise<void>,
    progress: (done: number, total: number) => void,
  ) => {
    await online()
    try {
      await copy(percent => progress(Math.round(percent), 100))
    } catch (error) {
      if (qemuImg.ranOutOfSpace(error)) throw new PoolFull(error)
      if (!qemuLayers.isInUse(error)) throw error
      throw new ApiError('illegal_state', 'A running VM uses these files. Shut it down first.', { cause: error })
    }
  }
  const makeOverlay = overlayCreator()
  const makeEmpty = identicalFiles()
  const layers = createLayerFiles(
    { ...options, ...pool },
    {
      async create(path, base, sizeBytes) {
        await online()
        const make = () => makeOverlay(path, base, sizeBytes).then(() => makeNewLong(path))
        await removeOnFailure(path, make, { isMovedNext: true })
      },
      merge: (upper, lower, progress, signal) =>
        copying(percent => qemuLayers.commit(upper.path, lower.path, percent, signal), progress),
      rebase: (file, base, progress, signal) =>
        copying(percent => qemuLayers.rebase(file.path, base, percent, signal), progress),
      renameBase: (file, base) => qemuLayers.renameBase(file.path, base),
      async sizeOf({ path, format }: DiskFile) {
        return (await qemuImg.info(path, format)).virtualSizeBytes
      },
    },
  )

  const driver: PoolDriver = {
    ...pool,
    layers: {
      ...layers,
      async ensurePermanentName(volume, how) {
        const file = await layers.ensurePermanentName(volume, how)
        if (!how?.isNew) await repairBitmaps(file)
        // A short file is only slower, and a full pool must not keep its VM from starting.
        await makeLong(file, how).catch((err: unknown) =>
          options.log?.warn({ err, path: file.path }, 'a thin file stays short, so new writes to it are slow'),
        )
        return file
      },
    },

    async space() {
      await online()
      return await space()
    },

    async createVolume(volumeId, sizeBytes, signal, provisioning) {
      const isThick = provisioning === 'thick'
      const path = pool.volumePath(volumeId)
      const make = (until: AbortSignal) => qemuImg.createQcow2(path, sizeBytes, until, { isThick })
      // The whole size must be written, and other writers may use up the space in the meantime.
      if (isThick) return await fill(path, signal, make)
      await online()
      signal.throwIfAborted()
      // An interrupted attempt may have left one, which qemu-img overwrites.
      const isThere = (await files.measure(path)) !== undefined
      const create = () => (isThere ? make(signal) : makeEmpty(path, String(sizeBytes), () => make(signal)))
      await removeOnFailure(path, create, { isMovedNext: true })
    },

    async diskImage(imageId) {
      const path = pool.imagePath(imageId)
      const { format, virtualSizeBytes, refersToOtherFiles } = await pool.diskIn(path)
      if (refersToOtherFiles) throw refused('The image refers to other files.')
      return { path, format, virtualSizeBytes }
    },

    async copyToVolume(source, volumeId, sizeBytes, progress, cancelled, provisioning) {
      const { virtualSizeBytes } = source
      const how = { isThick: provisioning === 'thick' }
      const path = pool.volumePath(volumeId)
      await fill(path, cancelled, async signal => {
        // Reading the tables of a huge disk may take too long: then the copy is aborted at the reserve.
        await measured(source, { freeSpace: freeSpaceIn(await space()), progress, signal }).catch(error => {
          if (error instanceof ApiError) throw error
          signal.throwIfAborted()
        })
        const percent = (done: number) => progress(Math.round((virtualSizeBytes * done) / 100), virtualSizeBytes)
        await readingForeign(source, signal, () => qemuImg.convertToQcow2(source, path, percent, signal, how))
        if (sizeBytes > virtualSizeBytes) await qemuImg.resize(path, 'qcow2', sizeBytes, undefined, how)
      })
    },

    async canCopyInstantly({ path, format }) {
      await online()
      hasReflinks ??= await files.hasReflinks(join(options.root, `.limiquantix-reflink-${newId()}`))
      // The copy of an overlay would depend on its backing file.
      return hasReflinks && format === 'qcow2' && (await baseOf(path)) === undefined
    },

    async copyInstantly(file, volumeId) {
      await online()
      const path = pool.volumePath(volumeId)
      await removeOnFailure(path, () => files.reflink(file.path, path))
      await repairBitmaps({ path, format: 'qcow2' })
    },

    async writeVolume(file, signal, use) {
      await online()
      await withDiskWriter(file, { signal }, use)
    },

    async serveVolume(file, signal, use) {
      await online()
      await withDiskSocket(file, { signal }, use)
    },

    async growVolume(volume, sizeBytes) {
      await online()
      const { path, format } = pool.currentFile(volume)
      await repairBitmaps({ path, format })
      try {
        // The overlay of a thick volume is thin.
        const isThick = volume.config?.provisioning === 'thick' && !(await isLong(path))
        await qemuImg.resize(path, format, sizeBytes, undefined, { isThick })
        await files.sync(path)
      } catch (error) {
        if (qemuImg.isLocked(error)) {
          throw new ApiError('illegal_state', 'A running VM uses this volume. Shut the VM down to expand it.', {
            cause: error,
          })
        }
        if (qemuImg.ranOutOfSpace(error)) throw new PoolFull(error)
        throw error
      }
    },

    async volumeInfo(volume) {
      const current = pool.currentFile(volume)
      const { path, format } = current
      const { paths, missing, allocatedBytes } = await chainOf(current)
      if (missing === path) return undefined
      const { seen, sizeBytes } = await pool.recognise(path)
      // The guest controls the content of a raw disk, so its format must not be probed.
      if (format === 'raw') return { virtualSizeBytes: sizeBytes, allocatedBytes, files: paths, missing }
      if (!('format' in seen) || seen.format !== 'qcow2') throw refused('This is not a volume file.')
      return { virtualSizeBytes: seen.virtualSizeBytes, allocatedBytes, files: paths, missing }
    },

    async appendUpload(uploadId, offset, maxBytes, body) {
      await online()
      return await pool.appendUpload(uploadId, offset, maxBytes, body)
    },

    async diskInfo(file, signal) {
      const path = pool.uploadedPath(file)
      const own = await pool.diskIn(path)
      if (own.format === 'raw' || own.refersToOtherFiles) return own
      // The header refers to no other file, so the copy tool may safely read it, and must report the same.
      await checkIntegrity(path, signal)
      const reported = await qemuImg.info(path, 'qcow2')
      if (reported.corrupt || reported.virtualSizeBytes !== own.virtualSizeBytes)
        throw refused('This qcow2 file is damaged.')
      return { ...own, refersToOtherFiles: reported.refersToOtherFiles }
    },

    async foreignDisk(file, options) {
      const path = pool.uploadedPath(file)
      const sizeBytes = await pool.sizeOfUpload(file)
      const seen = await pool.inspect(inspections.content, sizeBytes, (position, length) =>
        pool.readUpload(file, position, length),
      )
      if ('refusal' in seen) throw refused(seen.refusal)
      if (seen.kind === 'compressed') throw refused('This file was compressed more than once.')
      if ('refersToOtherFiles' in seen && seen.refersToOtherFiles) throw refused('This disk refers to other files.')
      // A hybrid ISO is also a disk.
      const format = seen.kind === 'iso' ? 'raw' : seen.format
      return await measuredForeign({ path, format, part: file.part }, options)
    },

    async readDisk(disk, position, length, signal) {
      if (disk.format === 'raw') return await pool.readDisk(disk, position, length, signal)
      const there = Math.min(length, disk.virtualSizeBytes - position)
      return await readingForeign(disk, signal, () => qemuImg.readDisk(disk, position, there, signal))
    },

    async packDisk(source, fileId, format, options) {
      const path = pool.uploadPath(fileId)
      const { virtualSizeBytes } = await measured(source, options)
      const percent = (done: number) => options.progress(Math.round((virtualSizeBytes * done) / 100), virtualSizeBytes)
      let vmdk: { sha256: string; key: Buffer } | undefined
      await fill(path, options.signal, async signal => {
        if (format === 'vmdk') vmdk = await packVmdk(source, path, percent, signal).catch(explainTooLarge)
        else await qemuImg.convertToQcow2({ ...source, virtualSizeBytes }, path, percent, signal)
      })
      return { virtualSizeBytes, ...vmdk }
    },

    createLayer: ({ file, base }, sizeBytes, cancelled, provisioning) =>
      fill(file.path, cancelled, async signal => {
        if (base !== undefined) await qemuLayers.createOverlay(file.path, base, sizeBytes)
        else await qemuImg.createQcow2(file.path, sizeBytes, signal, { isThick: provisioning === 'thick' })
        await makeNewLong(file.path)
      }),

    async bootFirmwareOf(file, signal) {
      const path = pool.uploadedPath(file)
      return await pool.bootFirmwareIn(file, (position, length) => qemuImg.readQcow2(path, position, length, signal))
    },

    async convertUpload(uploadId, targetId, remedy, options) {
      const [from, to] = [pool.uploadPath(uploadId), pool.uploadPath(targetId)]
      await fill(to, options.signal, signal => applyRemedy(from, to, remedy, { ...options, signal }))
    },

    async writeUploads(fileIds, pieces, freeSpace, cancelled) {
      await online()
      await aboveReserve(space, cancelled, signal => pool.writeUploads(fileIds, pieces, freeSpace, signal))
    },

    async promoteUpload(uploadId, imageId) {
      await online()
      await pool.promoteUpload(uploadId, imageId)
    },
  }
  return driver
}
