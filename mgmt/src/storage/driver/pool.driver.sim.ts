import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { Provisioning } from '../../model/vms/provisioning.schema.ts'
import * as files from '../../system/files/files.ts'
import { inspectFile } from '../content/content.rules.ts'
import { runInspection } from '../content/inspection.ts'
import { PoolFull } from '../pools/pool.full.ts'
import type { PoolDriver } from '../storage.driver.ts'
import { usableBytesIn } from '../storage.rules.ts'
import type { ImageKind } from '../storage.schema.ts'
import { createLayerFiles } from './layer.files.ts'
import { createSimLayer, readSimDisk, simLayerTool, writeSimDisk } from './layer.sim.ts'
import { applyRemedy } from './pool.convert.ts'
import { createFilePool } from './pool.files.ts'
import { chainOf } from './volume.files.ts'

export interface SimPoolOptions {
  /** A directory of its own: uploads are really stored there, volumes are files without content. */
  root: string
  capacityBytes?: number
  /** How long a copy takes, in milliseconds for each of its ten steps. */
  stepMs?: number
  /** Name of the volume, upload or image with this id: names select failures (see below). */
  nameOf?: (id: string) => Promise<string | undefined>
  /** Percentage of the calls that fail at random. */
  chaosPercent?: number
  uploadIdleMs?: number
}

/** Share of a volume's size that counts as used, so that the pool fills as volumes are created. */
const FILL = 0.3
const shareOf = (provisioning: Provisioning | undefined) => (provisioning === 'thick' ? 1 : FILL)
const PACKED_BYTES = 65_536
const DEFAULT_CAPACITY = 2 * 1024 ** 4

const noSpace = () => new PoolFull()

/** Fault injection: an operation fails if the name of its resource ends in one of these. */
const FAILURES: Record<string, () => Error> = {
  'error-nospace': noSpace,
  'error-503': () => new ApiError('unavailable', 'The pool is not responding. Try again later.'),
  'error-500': () => new Error('simulated fault of the pool'),
}

export interface SimPool extends PoolDriver {
  /** Adds an image of this size to the pool, as an upload would. */
  seedImage(imageId: string, kind: ImageKind, sizeBytes: number): Promise<void>
}

/** A pool with the behaviour of the real one and no disks: needs no qemu-img, no root, and hardly any space. */
export function createSimPool(options: SimPoolOptions): SimPool {
  const pool = createFilePool(options)
  const capacityBytes = options.capacityBytes ?? DEFAULT_CAPACITY
  let calls = 0
  let ready: Promise<void> | undefined
  const prepare = () => {
    ready ??= pool.prepare()
    return ready
  }

  /** Fails as the name or chance requires; the random sequence is fixed, so that a run can be repeated. */
  const mayFail = async (id: string) => {
    await prepare()
    const name = (await options.nameOf?.(id)) ?? ''
    for (const [ending, failure] of Object.entries(FAILURES)) if (name.endsWith(ending)) throw failure()
    calls += 1
    if ((calls * 61) % 100 < (options.chaosPercent ?? 0))
      throw new ApiError('unavailable', 'Simulated chaos. Try again.')
  }

  /** The size accounted for each file; cached, so that a thousand volumes are not measured on every request. */
  const counted = new Map<string, number>()
  let measured: Promise<void> | undefined
  const count = async (path: string, share = 1) => {
    const size = await files.measure(path)
    if (size === undefined) counted.delete(path)
    else counted.set(path, Math.round(size.sizeBytes * share))
  }
  const countAll = async () => {
    for (const id of await pool.listVolumeIds()) await count(pool.volumePath(id), FILL)
    for (const id of await pool.listImageIds()) await count(pool.imagePath(id))
    for (const id of await pool.listUploadIds()) await count(pool.uploadPath(id))
  }

  const space = async () => {
    await prepare()
    measured ??= countAll()
    await measured
    let used = 0
    for (const bytes of counted.values()) used += bytes
    return { capacityBytes, availableBytes: Math.max(0, capacityBytes - used) }
  }

  const createVolume: PoolDriver['createVolume'] = async (volumeId, sizeBytes, signal, provisioning) => {
    signal.throwIfAborted()
    await mayFail(volumeId)
    const share = shareOf(provisioning)
    if (usableBytesIn(await space()) < sizeBytes * share) throw noSpace()
    await files.setLength(pool.volumePath(volumeId), sizeBytes, 'wx')
    await count(pool.volumePath(volumeId), share)
  }
  const deleteVolume: PoolDriver['deleteVolume'] = async volume => {
    await pool.deleteVolume(volume)
    counted.delete(pool.volumePath(volume.id))
  }

  const layers = createLayerFiles({ ...options, ...pool }, simLayerTool(options.stepMs))

  return {
    ...pool,
    layers: {
      ...layers,
      list: async from =>
        (await layers.list(from)).map(layer => ({
          ...layer,
          allocatedBytes:
            (layer.base ? undefined : counted.get(pool.volumePath(layer.volumeId))) ?? layer.allocatedBytes,
        })),
    },
    space,
    createVolume,
    deleteVolume,

    async diskImage(imageId) {
      const path = pool.imagePath(imageId)
      const { format, virtualSizeBytes } = await pool.diskIn(path)
      return { path, format, virtualSizeBytes }
    },

    async copyToVolume({ path, virtualSizeBytes }, volumeId, sizeBytes, progress, signal, provisioning) {
      await createVolume(volumeId, Math.max(sizeBytes, virtualSizeBytes), signal, provisioning)
      const content = await readSimDisk(path)
      if (content !== 0) await writeSimDisk(pool.volumePath(volumeId), content)
      try {
        for (let step = 1; step <= 10; step++) {
          await delay(options.stepMs ?? 0, undefined, { signal })
          progress(Math.round((virtualSizeBytes * step) / 10), virtualSizeBytes)
        }
      } catch (error) {
        await deleteVolume({ id: volumeId })
        throw error
      }
    },

    canCopyInstantly: async file => (await chainOf(file)).paths.length === 1,
    async copyInstantly({ path }, volumeId) {
      await mayFail(volumeId)
      await files.setLength(pool.volumePath(volumeId), (await files.measure(path))?.sizeBytes ?? 0, 'wx')
      const content = await readSimDisk(path)
      if (content !== 0) await writeSimDisk(pool.volumePath(volumeId), content)
    },

    writeVolume: ({ path }, _signal, use) =>
      use({
        write: (offset, data) => files.writeAt(path, offset, data),
        flush: async () => {},
        read: (offset, length) => files.readAt(path, offset, length),
      }),

    serveVolume: ({ path }, _signal, use) => use(`${path}.sock`),

    async growVolume(volume, sizeBytes) {
      await mayFail(volume.id)
      const { path } = pool.currentFile(volume)
      await files.setLength(path, sizeBytes, 'r+')
      // Under the name that it was created with: its current file may be another one by now.
      counted.set(pool.volumePath(volume.id), Math.round(sizeBytes * shareOf(volume.config?.provisioning)))
    },

    async volumeInfo(volume) {
      const current = pool.currentFile(volume)
      const { paths, missing } = await chainOf(current)
      if (missing === current.path) return undefined
      const virtualSizeBytes = (await files.measure(current.path))?.sizeBytes ?? 0
      const share = shareOf(volume.config?.provisioning)
      return { virtualSizeBytes, allocatedBytes: Math.round(virtualSizeBytes * share), files: paths, missing }
    },

    async appendUpload(uploadId, offset, maxBytes, body) {
      await mayFail(uploadId)
      const spare = usableBytesIn(await space())
      const result = await pool.appendUpload(uploadId, offset, Math.min(maxBytes, spare), body)
      await count(pool.uploadPath(uploadId))
      return result.end === 'too-large' && spare < maxBytes ? { ...result, end: 'no-space' } : result
    },

    diskInfo: file => pool.diskIn(pool.uploadedPath(file)),
    async foreignDisk(file) {
      await mayFail(file.id)
      // As large as the file: only qemu-img could read the real size.
      const sizeBytes = await pool.sizeOfUpload(file)
      const seen = await runInspection(inspectFile(sizeBytes), (at, length) => pool.readUpload(file, at, length))
      if ('refusal' in seen && sizeBytes % 512 === 0) throw new ApiError('verification_failed', seen.refusal)
      // Arbitrary bytes stand in for a disk of another product.
      const format = 'isKnown' in seen && seen.isKnown ? 'raw' : 'vmdk'
      const virtualSizeBytes = Math.ceil(sizeBytes / 512) * 512
      return { path: pool.uploadedPath(file), format, part: file.part, virtualSizeBytes }
    },
    async packDisk({ path }, fileId, _format, { signal }) {
      await mayFail(fileId)
      await files.setLength(pool.uploadPath(fileId), PACKED_BYTES, 'wx')
      const content = await readSimDisk(path)
      if (content !== 0) await writeSimDisk(pool.uploadPath(fileId), content)
      const sha256 = await pool.hashUpload({ folder: 'uploads', id: fileId }, () => {}, signal)
      return { virtualSizeBytes: (await files.measure(path))?.sizeBytes ?? 0, sha256 }
    },
    createLayer: (layer, sizeBytes) => createSimLayer(layer, sizeBytes),
    bootFirmwareOf: file => pool.bootFirmwareIn(file),

    async convertUpload(uploadId, targetId, remedy, convertOptions) {
      await mayFail(uploadId)
      const [from, to] = [pool.uploadPath(uploadId), pool.uploadPath(targetId)]
      if (remedy.how === 'convert' && remedy.format !== 'qcow2') {
        // Only qemu-img could read the size of the disk: the simulated one is as large as the file, and empty.
        const size = await files.measure(from)
        await files.setLength(to, Math.ceil((size?.sizeBytes ?? 0) / 512) * 512, 'wx')
      } else if (remedy.how === 'unpack' || remedy.how === 'pad') {
        await applyRemedy(from, to, remedy, convertOptions)
      } else {
        await files.copy(from, to)
        // The lowest byte of the incompatible features; bit 0 is the dirty flag.
        await files.writeAt(to, 79, Buffer.alloc(1))
      }
      await count(to)
    },

    async hashUpload(file, ...how) {
      await mayFail(file.id)
      return await pool.hashUpload(file, ...how)
    },

    async deleteUpload(uploadId) {
      await pool.deleteUpload(uploadId)
      counted.delete(pool.uploadPath(uploadId))
    },

    async promoteUpload(uploadId, imageId) {
      await pool.promoteUpload(uploadId, imageId)
      counted.delete(pool.uploadPath(uploadId))
      await count(pool.imagePath(imageId))
    },

    async deleteImage(imageId) {
      await pool.deleteImage(imageId)
      counted.delete(pool.imagePath(imageId))
    },

    async seedImage(imageId, kind, sizeBytes) {
      await prepare()
      const path = pool.imagePath(imageId)
      await files.setLength(path, sizeBytes, 'wx')
      if (kind === 'iso') await files.writeAt(path, 16 * 2048, Buffer.from('\x01CD001\x01', 'latin1'))
      await count(path)
    },
  }
}
