import { withDiskSocket, withDiskWriter } from '../../../system/disks/disk-writer.ts'
import * as qemuImg from '../../../system/disks/qemu-img.ts'
import type { Run } from '../../../system/exec.ts'
import { sync } from '../../../system/files/files.ts'
import { measured, readingForeign } from '../../driver/pool.convert.ts'
import { chainOf } from '../../driver/volume.files.ts'
import { PoolFull } from '../../pools/pool.full.ts'
import { aboveReserve } from '../../pools/pool.reserve.ts'
import type { DiskFile, VolumeDriver, VolumeInfo, VolumeRef } from '../../storage.driver.ts'
import { freeSpaceIn, refuseLarger } from '../../storage.rules.ts'
import { createLvmLayers, repairBitmaps } from './lvm-thin.layers.ts'
import { logicalVolumeSize, type Place } from './lvm-thin.rules.ts'
import { type Volumes, volumesIn } from './lvm-thin.volumes.ts'
import { writeOutside } from './write-outside.ts'

/** Cached, because lists request many volumes at once. */
const SHOWN_MS = 5_000

/** Volumes in a thin pool of LVM. */
export const createLvmPool = (place: Pick<Place, 'group' | 'thinPool'>): VolumeDriver =>
  createDevicePool(volumesIn(place))

/**
 * Volumes of block devices `<id>.<number>.<format>`. The first is raw, unless the device contains old data: only what a
 * qcow2 disk has written there is read. `run` runs the programs that write to them.
 */
export function createDevicePool(volumes: Volumes, run: Run = writeOutside): VolumeDriver {
  const { isThick = false, cloning } = volumes
  const format = isThick ? 'qcow2' : 'raw'
  const firstFile = (volumeId: string) => volumes.fileOf({ volumeId, number: 1, format })
  const currentFile = ({ id, config }: VolumeRef): DiskFile => config?.file ?? firstFile(id)

  /** Creates the first file of a volume and fills it; when that fails in any way, the file is deleted. */
  const make = async (
    volumeId: string,
    sizeBytes: number,
    signal: AbortSignal,
    fill?: (path: string, signal: AbortSignal) => Promise<void>,
  ) => {
    const file = firstFile(volumeId)
    signal.throwIfAborted()
    const volumeBytes = logicalVolumeSize(format, sizeBytes)
    if (isThick) refuseLarger(volumeBytes, await volumes.space())
    try {
      await volumes.make(file, volumeBytes)
      if (isThick) await qemuImg.createOnDevice(file.path, sizeBytes, run)
      if (isThick) await fill?.(file.path, signal)
      else if (fill !== undefined)
        await aboveReserve(
          () => volumes.space(),
          signal,
          filling => fill(file.path, filling),
        )
      signal.throwIfAborted()
    } catch (error) {
      await volumes.remove(file)
      throw qemuImg.ranOutOfSpace(error) ? new PoolFull(error) : error
    }
  }

  const infoOf = async (current: DiskFile): Promise<VolumeInfo | undefined> => {
    const all = new Map((await volumes.list()).map(each => [each.path, each]))
    const first = all.get(current.path)
    if (first === undefined) return undefined
    const read = await volumes.reader?.({ maxAgeMs: SHOWN_MS })
    // Makes the device available, if necessary.
    const virtualSizeBytes = await volumes.virtualSizeIn(first, read)
    const { paths, ...chain } = await chainOf(current, async path => all.get(path), read)
    return { ...chain, files: paths, virtualSizeBytes }
  }

  const layers = createLvmLayers(volumes, currentFile, run)
  return {
    layers,
    storesZeros: true,
    tracking: volumes.tracking,
    currentFile,
    connect: async file => await volumes.connect?.(file),
    ...(volumes.admit && { admit: volumes.admit }),
    space: () => volumes.space(),
    volumePath: id => firstFile(id).path,
    createVolume: (volumeId, sizeBytes, signal) => make(volumeId, sizeBytes, signal),

    async copyToVolume(source, volumeId, sizeBytes, progress, cancelled) {
      const { virtualSizeBytes } = source
      const percent = (done: number) => progress(Math.round((virtualSizeBytes * done) / 100), virtualSizeBytes)
      await make(volumeId, Math.max(sizeBytes, virtualSizeBytes), cancelled, async (path, signal) => {
        if (!isThick) await measured(source, { freeSpace: freeSpaceIn(await volumes.space()), progress, signal })
        await readingForeign(source, signal, () =>
          qemuImg.convertToDevice(source, { path, format }, percent, signal, run),
        )
        // qemu-img leaves flushing to the kernel, and does not see its errors. A move deletes the source next.
        await sync(path)
      })
    },

    ...(cloning && {
      canCopyInstantly: async file => file.format === 'raw' && (await cloning.supports(file)),
      copyInstantly: (file, volumeId) => cloning.clone(file, firstFile(volumeId)),
    }),

    serveVolume: (file, signal, use) => withDiskSocket(file, { run, signal }, use),
    writeVolume: (file, signal, use) => withDiskWriter(file, { run, signal }, use),

    async growVolume(volume, sizeBytes) {
      const file = currentFile(volume)
      await volumes.refuseOpen(file)
      await volumes.grow(file, logicalVolumeSize(file.format, sizeBytes))
      await repairBitmaps(volumes, file)
      if (file.format === 'qcow2') await qemuImg.resize(file.path, file.format, sizeBytes, run)
    },

    async allocate(volume, sizeBytes) {
      const file = currentFile(volume)
      await volumes.grow(file, logicalVolumeSize(file.format, sizeBytes))
      return file.format === 'raw' ? await volumes.virtualSizeOf(file) : sizeBytes
    },

    async deleteVolume({ id }) {
      // Refuses an invalid id.
      firstFile(id)
      const own = (await volumes.list()).filter(each => each.volumeId === id)
      for (const each of own.sort((a, b) => b.number - a.number)) await volumes.remove(each)
    },

    volumeInfo: volume => infoOf(currentFile(volume)),
    listVolumeIds: async () => [...new Set((await volumes.list()).map(each => each.volumeId))],

    async findVolumes() {
      const found = await layers.list()
      const built = new Set(found.map(each => each.base?.path))
      // Backing files are never written to again: the last of the other ones is the current file.
      const current = new Map<string, DiskFile>()
      for (const { path, format, volumeId } of (await volumes.list()).sort((a, b) => a.number - b.number))
        if (!built.has(path)) current.set(volumeId, { path, format })
      return [...current].map(([id, file]) => ({ id, config: { file } }))
    },
  }
}
