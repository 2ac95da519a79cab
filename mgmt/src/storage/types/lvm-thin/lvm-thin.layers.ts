import { ApiError } from '../../../core/api/errors.ts'
import { removeBrokenBitmaps } from '../../../system/disks/qemu-img.bitmaps.ts'
import * as qemuLayers from '../../../system/disks/qemu-img.layers.ts'
import * as qemuImg from '../../../system/disks/qemu-img.ts'
import type { Run } from '../../../system/exec.ts'
import type { LayerDriver } from '../../driver/layer.driver.ts'
import { baseOf } from '../../driver/volume.files.ts'
import { PoolFull } from '../../pools/pool.full.ts'
import type { DiskFile } from '../../storage.driver.ts'
import { extendedSize, logicalVolumeSize, partOf } from './lvm-thin.rules.ts'
import type { Volumes } from './lvm-thin.volumes.ts'
import { writeOutside } from './write-outside.ts'

/** A device that is missing or in use is reported by the step that needs it. */
export const repairBitmaps = (volumes: Volumes, file: DiskFile): Promise<void> =>
  removeBrokenBitmaps(file, () => volumes.refuseOpen(file)).catch(() => {})

/**
 * Backing chains of logical volumes: the first is raw, and each of the others is a qcow2 overlay. No link to the
 * current one is needed, because no earlier version knows this pool type.
 */
export function createLvmLayers(
  volumes: Volumes,
  currentFile: (volume: { id: string; config?: { file?: DiskFile | undefined } }) => DiskFile,
  run: Run = writeOutside,
): LayerDriver {
  const copying = async (
    written: DiskFile,
    copy: (percent: (done: number) => void) => Promise<void>,
    progress: (done: number, total: number) => void,
  ) => {
    await volumes.refuseOpen(written)
    try {
      await copy(percent => progress(Math.round(percent), 100))
    } catch (error) {
      throw qemuImg.ranOutOfSpace(error) ? new PoolFull(error) : error
    }
  }
  const hold = async (lower: DiskFile, sizeBytes: number) => {
    await volumes.grow(lower, logicalVolumeSize(lower.format, sizeBytes))
  }

  return {
    async ensurePermanentName(volume, { isConnected = false } = {}) {
      const file = currentFile(volume)
      if (!isConnected) await volumes.connect?.(file)
      await repairBitmaps(volumes, file)
      return file
    },
    behind: async file => file,
    lead: async () => {},

    async nextFile(volumeId) {
      const numbers = (await volumes.list()).filter(each => each.volumeId === volumeId).map(each => each.number)
      return volumes.fileOf({ volumeId, number: Math.max(0, ...numbers) + 1, format: 'qcow2' })
    },

    async add(base, file, sizeBytes) {
      // An interrupted attempt left an empty logical volume.
      if ((await volumes.find(file.path)) !== undefined) {
        await volumes.connect?.(file)
        if ((await baseOf(file.path))?.path === base.path) return
      }
      const size = sizeBytes ?? (await volumes.virtualSizeOf(base))
      await volumes.make(file, logicalVolumeSize('qcow2', size), base)
      try {
        await qemuLayers.createOverlay(file.path, base, size, run)
      } catch (error) {
        await volumes.remove(file)
        throw qemuImg.ranOutOfSpace(error) ? new PoolFull(error) : error
      }
    },

    fit: async (upper, lower) => hold(lower, await volumes.virtualSizeOf(upper)),

    ...(volumes.shrink && { shrink: volumes.shrink }),

    async extendIfFull(file) {
      const device = file.format === 'qcow2' ? await volumes.find(file.path) : undefined
      const sizeBytes = device && extendedSize(device.sizeBytes, await qemuLayers.endOf(file.path))
      if (sizeBytes !== undefined) await volumes.grow(file, sizeBytes)
    },

    async merge(upper, lower, progress, signal) {
      await hold(lower, await volumes.virtualSizeOf(upper))
      const merge = (percent: (done: number) => void) => qemuLayers.commit(upper.path, lower.path, percent, signal, run)
      await copying(lower, merge, progress)
    },
    async rebase(file, base, progress, signal) {
      if (volumes.shrink) await hold(file, await volumes.virtualSizeOf(file))
      await copying(file, percent => qemuLayers.rebase(file.path, base, percent, signal, run), progress)
      await volumes.noteBase?.(file)
    },
    async renameBase(file, base) {
      await volumes.connect?.(file)
      await qemuLayers.renameBase(file.path, base, run)
      await volumes.noteBase?.(file)
    },

    async remove(file) {
      if (partOf(file.path.slice(file.path.lastIndexOf('/') + 1)) === undefined)
        throw new ApiError('invalid_request', `${file.path} is not a volume file.`)
      await volumes.remove(file)
    },

    async list() {
      if (volumes.layers !== undefined) return await volumes.layers()
      return await Promise.all(
        (await volumes.list()).map(async ({ path, format, volumeId, allocatedBytes }) => {
          // The guest controls the content of a raw disk, so its format must not be probed.
          const base = format === 'qcow2' ? await baseOf(path) : undefined
          return { path, format, volumeId, base, allocatedBytes }
        }),
      )
    },
  }
}
