import { basename, dirname, join } from 'node:path'
import type { Readable } from 'node:stream'
import { ApiError } from '../../core/api/errors.ts'
import { digestOf } from '../../system/files/digest.ts'
import { appendStream } from '../../system/files/files.append.ts'
import * as files from '../../system/files/files.ts'
import { decrypted } from '../../system/files/temporary-cipher.ts'
import { type FileContent, inspectFile } from '../content/content.rules.ts'
import { runInspection } from '../content/inspection.ts'
import { inspections } from '../content/inspections.parser.ts'
import { writeDiskDescriptor } from '../content/vmdk/descriptor.rules.ts'
import { currentFiles } from '../recovery/active-files.ts'
import type { DiskImage, FilePart, ImageInfo, PoolDriver, UploadedFile, VmdkLayer } from '../storage.driver.ts'
import type { BootFirmware } from '../storage.schema.ts'
import { decompressed, inspectInSandbox, writeFiles } from './pool.convert.ts'
import { dumpsIn } from './pool.dumps.ts'
import { filesToDelete } from './volume.files.ts'

/** Everything in a pool directory is named `<uuid>.<suffix>`; files with other names are ignored. */
const OURS = /^([0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12})\.(?:qcow2|img|part)$/

const LAYOUT = {
  volumes: { suffix: 'qcow2', mode: 0o711 },
  images: { suffix: 'img', mode: 0o711 },
  uploads: { suffix: 'part', mode: 0o700 },
} as const
export type Folder = keyof typeof LAYOUT
/** Snapshot files that are not disks. libvirt saves the memory of guests there. */
const STATES = { name: 'snapshots', mode: 0o711 }
/** All folders that a pool creates in its directory. */
export const POOL_FOLDERS: readonly string[] = [...Object.keys(LAYOUT), STATES.name]

const STARTS_WITH_ID = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}/

async function otherFilesIn(root: string): Promise<string[]> {
  const found: string[] = []
  for (const name of (await files.listNames(root)).sort()) {
    // A file, or a folder that cannot be read, counts as content.
    const inside = await files.listNames(join(root, name)).catch(() => undefined)
    if (inside !== undefined && POOL_FOLDERS.includes(name))
      found.push(...inside.filter(each => !STARTS_WITH_ID.test(each)).map(each => join(name, each)))
    else if (inside?.length !== 0 && !name.startsWith('.limiquantix')) found.push(name)
  }
  return found
}

/** An upload's connection is closed when its sender is silent for this long. */
export const UPLOAD_IDLE_MS = 15_000

export interface FilePoolOptions {
  root: string
  /** Milliseconds of silence after which an upload's connection is closed. */
  uploadIdleMs?: number
  /** Whether only the reserve for running VMs is left. */
  isFull?: () => Promise<boolean>
}

/** The part of a pool that handles files without knowing their formats: shared by the real driver and the simulator. */
export type FilePool = Omit<
  PoolDriver,
  | 'space'
  | 'createVolume'
  | 'copyToVolume'
  | 'writeVolume'
  | 'serveVolume'
  | 'diskImage'
  | 'growVolume'
  | 'volumeInfo'
  | 'diskInfo'
  | 'bootFirmwareOf'
  | 'convertUpload'
  | 'foreignDisk'
  | 'packDisk'
  | 'createLayer'
  | 'layers'
> & {
  uploadPath(uploadId: string): string
  uploadedPath(file: UploadedFile): string
  /** Creates the directories of the pool. */
  prepare(): Promise<void>
  /** `readQcow2` reads the disk in a qcow2 file; without it, the result for one is unknown. */
  bootFirmwareIn(
    file: UploadedFile,
    readQcow2?: (position: number, length: number) => Promise<Uint8Array>,
  ): Promise<BootFirmware[] | undefined>
  /** Detects the type of a file from its content. */
  recognise(path: string): Promise<{ seen: FileContent; sizeBytes: number; allocatedBytes: number }>
  /**
   * The disk in a file, from its content. Throws `verification_failed` when there is none that can be used directly.
   */
  diskIn(path: string): Promise<ImageInfo>
}

/**
 * Path of a pool file. Ids are the only input that becomes part of a path; anything else is refused here too, whatever
 * was checked before.
 */
export function poolPath(root: string, folder: Folder, id: string): string {
  const name = `${id}.${LAYOUT[folder].suffix}`
  if (!OURS.test(name)) throw new ApiError('invalid_request', 'The pool contains no file with this id.')
  return join(root, folder, name)
}

async function readPart(path: string, part: FilePart | undefined, position: number, length: number) {
  if (part === undefined) return await files.readAt(path, position, length)
  return await files.readAt(path, part.position + position, Math.max(0, Math.min(length, part.sizeBytes - position)))
}

export function createFilePool(options: FilePoolOptions): FilePool {
  const path = (folder: Folder, id: string) => poolPath(options.root, folder, id)
  /** Synced offsets of active uploads; the file may be longer. */
  const receiving = new Map<string, number>()

  const list = async (folder: Folder) => {
    const names = await files.listNames(join(options.root, folder))
    return names.flatMap(name => (name.endsWith(`.${LAYOUT[folder].suffix}`) ? (OURS.exec(name)?.[1] ?? []) : []))
  }

  const sizeOf = async (path: string) => {
    const size = await files.measure(path)
    if (size === undefined) throw new ApiError('illegal_state', 'The file is missing from the pool.')
    return size
  }

  const readerOf = (path: string) => (position: number, length: number) => files.readAt(path, position, length)
  const inspect = async (path: string) => {
    const { sizeBytes } = await sizeOf(path)
    // Volumes and images are read all the time, and were written or accepted by a host.
    if (dirname(path) !== join(options.root, 'uploads'))
      return await runInspection(inspectFile(sizeBytes), readerOf(path))
    return await inspectInSandbox(inspections.content, sizeBytes, readerOf(path))
  }

  const recognise = async (path: string) => ({ ...(await sizeOf(path)), seen: await inspect(path) })

  const uploadOffset = async (uploadId: string) =>
    receiving.get(uploadId) ?? (await files.measure(path('uploads', uploadId)))?.sizeBytes ?? 0

  const currentFile: PoolDriver['currentFile'] = ({ id, config }) =>
    config?.file ?? { path: path('volumes', id), format: 'qcow2' }

  const vmdkDisk = async (fileId: string, [layer, parent, ...older]: readonly [VmdkLayer, ...VmdkLayer[]]) => {
    const descriptor = path('uploads', layer.descriptorId)
    await files.setLength(descriptor, 0, 'wx')
    await files.writeAt(
      descriptor,
      0,
      Buffer.from(writeDiskDescriptor(layer.extents, basename(path('uploads', fileId)))),
    )
    const disk: DiskImage = {
      path: descriptor,
      format: 'vmdk',
      virtualSizeBytes: layer.extents.reduce((sum, { sectors }) => sum + sectors * 512, 0),
      extents: { path: path('uploads', fileId), parts: layer.extents.map(({ part }) => part) },
      parent: parent && (await vmdkDisk(fileId, [parent, ...older])),
    }
    return disk
  }

  return {
    volumePath: id => path('volumes', id),
    currentFile,
    rootPath: () => options.root,
    listOtherFiles: () => otherFilesIn(options.root),
    ...dumpsIn(options.root),
    imagePath: id => path('images', id),
    uploadPath: id => path('uploads', id),
    uploadedPath: ({ folder, id }) => path(folder, id),

    async prepare() {
      for (const [folder, { mode }] of Object.entries(LAYOUT)) {
        await files.makeDirectory(join(options.root, folder), mode)
      }
      await files.makeDirectory(join(options.root, STATES.name), STATES.mode)
    },

    recognise,

    async diskIn(path) {
      const { seen, sizeBytes, allocatedBytes } = await recognise(path)
      if ('refusal' in seen) throw new ApiError('verification_failed', seen.refusal)
      if (seen.kind === 'disk' && seen.format === 'qcow2') {
        const { format, virtualSizeBytes, refersToOtherFiles } = seen
        return { format, virtualSizeBytes, allocatedBytes, refersToOtherFiles }
      }
      const isRaw = seen.kind === 'iso' || (seen.kind === 'disk' && seen.format === 'raw')
      if (!isRaw) throw new ApiError('verification_failed', 'This file must be converted before it can be used.')
      return { format: 'raw', virtualSizeBytes: sizeBytes, allocatedBytes, refersToOtherFiles: false }
    },

    allocate: async (_volume, sizeBytes) => sizeBytes,
    async deleteVolume(volume) {
      const made = path('volumes', volume.id)
      for (const each of await filesToDelete(volume.id, made, currentFile(volume))) await files.remove(each)
    },
    deleteImage: async id => files.remove(path('images', id)),
    deleteUpload: async id => files.remove(path('uploads', id)),
    listVolumeIds: () => list('volumes'),
    async findVolumes() {
      const found = await currentFiles(join(options.root, 'volumes'))
      return [...found].map(([id, path]) => ({ id, config: { file: { path, format: 'qcow2' } } }))
    },
    listImageIds: () => list('images'),
    listUploadIds: () => list('uploads'),

    uploadOffset,

    async appendUpload(uploadId: string, offset: number, maxBytes: number, body: Readable) {
      const file = path('uploads', uploadId)
      const current = await uploadOffset(uploadId)
      if (receiving.has(uploadId)) throw new ApiError('locked', 'Another request is writing to this upload.')
      if (current !== offset) {
        throw new ApiError('offset_mismatch', `Resume this upload at byte ${current}.`, {
          details: { offset: current },
        })
      }
      receiving.set(uploadId, offset)
      try {
        return await appendStream(file, offset, body, {
          maxBytes,
          idleMs: options.uploadIdleMs ?? UPLOAD_IDLE_MS,
          isFull: options.isFull,
          onSynced: synced => receiving.set(uploadId, synced),
        })
      } finally {
        receiving.delete(uploadId)
      }
    },

    hashUpload: async ({ folder, id, part }, progress, signal, algorithm = 'sha256') =>
      digestOf(path(folder, id), algorithm, progress, signal, part),
    async rawDisk(id) {
      const file = path('uploads', id)
      return { path: file, format: 'raw', virtualSizeBytes: Math.ceil((await sizeOf(file)).sizeBytes / 512) * 512 }
    },
    vmdkDisk,
    /** Only a raw disk can be read without a tool: any other reads as empty here. */
    readDisk: async ({ path, format, part }, position, length) =>
      format === 'raw' ? await readPart(path, part, position, length) : Buffer.alloc(0),
    inspect: inspectInSandbox,
    decompress: async (packed, signal) => decompressed(packed, signal),
    async writeUploads(ids, pieces, freeSpace, signal) {
      const paths = ids.map(id => path('uploads', id))
      await writeFiles(paths, pieces, freeSpace, signal)
    },
    streamUpload({ folder, id }, first, last, key) {
      const content = files.stream(path(folder, id), first, last)
      return key === undefined ? content : decrypted(content, key, first)
    },
    readUpload: async ({ folder, id, part }, position, length) => readPart(path(folder, id), part, position, length),

    async bootFirmwareIn({ folder, id }, readQcow2) {
      const file = path(folder, id)
      const seen = await inspect(file)
      if (seen.kind === 'iso') return seen.bootFirmware
      if (seen.kind !== 'disk') return undefined
      if (seen.format === 'raw') return await inspectInSandbox(inspections.bootFirmware, undefined, readerOf(file))
      // A tool that reads it would open the files that it refers to.
      if (seen.format !== 'qcow2' || seen.refersToOtherFiles || !readQcow2) return undefined
      return await inspectInSandbox(inspections.bootFirmware, undefined, readQcow2)
    },

    sizeOfUpload: async ({ folder, id, part }) => part?.sizeBytes ?? (await sizeOf(path(folder, id))).sizeBytes,

    async promoteUpload(uploadId, imageId) {
      try {
        await files.move(path('uploads', uploadId), path('images', imageId))
      } catch (error) {
        const happened = files.isMissing(error) && (await files.measure(path('images', imageId))) !== undefined
        if (!happened) throw error
      }
    },
  }
}
