import { ApiError } from '../../../core/api/errors.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import * as files from '../../../system/files/files.ts'
import { inspectFile } from '../../content/content.rules.ts'
import { runInspection } from '../../content/inspection.ts'
import type { ReadAt } from '../../driver/volume.files.ts'
import { PoolFull } from '../../pools/pool.full.ts'
import type { DiskFile, Space, TrackingDriver } from '../../storage.driver.ts'
import type { VolumeLayer } from '../../volumes/layer.port.ts'
import { nameOf, type Part, partOf } from './lvm-thin.rules.ts'
import { thinTracking } from './lvm-thin.tracking.ts'

/** A logical volume of ours, in its current state. */
export type Found = Part & DiskFile & { sizeBytes: number; allocatedBytes: number; isOpen: boolean }

export const metadataFull = (cause: unknown) =>
  new ApiError(
    'no_space',
    'The volume group cannot hold more volumes and snapshots. Delete some, or move them to a new pool.',
    { cause },
  )

/**
 * Without zeroing, a partly written chunk exposes data of deleted volumes: the guest could read it, and copies would
 * contain it instead of zeros. Thin pools of other tools may be configured this way.
 */
export async function ensureZeroing(group: lvm.VolumeGroup, thinPool: string): Promise<void> {
  if (group.volumes.some(({ name, skipsZeroing }) => name === thinPool && skipsZeroing))
    await lvm.enableZeroing(group.name, thinPool)
}

const inUse = (cause?: unknown) =>
  new ApiError('illegal_state', 'A running VM uses this volume. Shut the VM down first.', { cause })

/** A program that reads a device that was just written, such as udev, has it open for a moment. */
const RELEASE = { attempts: 10, everyMs: 300 }

/** Maximum age of LVM's cached reply. */
export type Age = { maxAgeMs: number }

/** Our block devices in one pool: logical volumes, or images in Ceph. */
export interface Volumes {
  /** Volumes are fully allocated, and may contain data of deleted ones. Otherwise they read as zeros. */
  readonly isThick?: boolean
  /** `remove` deletes the snapshots of a device with it. */
  readonly tracking?: TrackingDriver | undefined
  /** Throws `unavailable` with the reason when the pool cannot be used. */
  space(how?: Age): Promise<Space>
  fileOf(part: Part): DiskFile
  list(): Promise<Found[]>
  /** Makes the device and its backing devices available on this host. Without this method, they always are. */
  connect?(file: DiskFile): Promise<void>
  /** See `VolumeDriver`. */
  admit?(volumeId: string, signal: AbortSignal): void
  /** See `LayerDriver`. */
  shrink?(file: DiskFile): Promise<void>
  find(path: string): Promise<Found | undefined>
  /** The size that the VM sees. */
  virtualSizeOf(file: DiskFile): Promise<number>
  virtualSizeIn(found: Found, read?: ReadAt): Promise<number>
  /**
   * Reads disk headers without opening the devices, for storage where an open disk cannot be deleted by other hosts.
   * Without this method, the devices are read.
   */
  reader?(how?: Age): Promise<ReadAt>
  /** An existing one is kept. `base` is its future backing file. */
  make(file: DiskFile, sizeBytes: number, base?: DiskFile): Promise<void>
  /** For pools that can create a device with the blocks of another, without copying them. */
  readonly cloning?: { supports(file: DiskFile): Promise<boolean>; clone(from: DiskFile, to: DiskFile): Promise<void> }
  /** Enlarges one to at least this size; a larger one is not changed. */
  grow(file: DiskFile, sizeBytes: number): Promise<void>
  remove(file: DiskFile): Promise<void>
  /**
   * Throws `illegal_state` while a program has it open: QEMU's locks do not show that, because each has device files of
   * its own.
   */
  refuseOpen(file: DiskFile): Promise<void>
  /** All volumes with their backing files, for pools where this host cannot read some of them. */
  layers?(): Promise<VolumeLayer[]>
  /** Call this when the backing file of a file changes. */
  noteBase?(file: DiskFile): Promise<void>
}

/** The volumes in a thin pool, or directly in the group. */
export function volumesIn({ group, thinPool }: { group: string; thinPool: string | undefined }): Volumes {
  const pathOf = (name: string) => lvm.devicePath(group, name)
  const nameIn = (path: string) => {
    const name = path.slice(path.lastIndexOf('/') + 1)
    if (partOf(name) !== undefined && path === pathOf(name)) return name
    throw new ApiError('invalid_request', `${path} is not a volume of this pool.`)
  }
  const groupNow = async (how?: Age) => {
    const found = (await lvm.readGroups(how)).find(each => each.name === group)
    if (found !== undefined && found.missingDisks === 0) return found
    const what = found === undefined ? 'The disks of this pool are missing' : 'A disk of this pool is missing'
    throw new ApiError('unavailable', `${what}. Check the disk connections.`)
  }

  const list = async (how?: Age): Promise<Found[]> =>
    (await groupNow(how)).volumes.flatMap(({ name, pool, sizeBytes, dataPercent = pool ? 0 : 100, isOpen }) => {
      const part = partOf(name)
      // Imported volumes may be outside the thin pool.
      if (part === undefined || (pool ?? thinPool) !== thinPool) return []
      return {
        ...part,
        path: pathOf(name),
        sizeBytes,
        isOpen,
        allocatedBytes: Math.round((sizeBytes * dataPercent) / 100),
      }
    })
  const find = async (path: string) => (await list()).find(each => each.path === path)

  const virtualSizeIn = async ({ path, format, sizeBytes }: Found, read: ReadAt = files.readAt) => {
    if (format === 'raw') return sizeBytes
    const seen = await runInspection(inspectFile(sizeBytes), (at, length) => read(path, at, length))
    if ('format' in seen && seen.format === 'qcow2') return seen.virtualSizeBytes
    throw new ApiError('verification_failed', `${path} is damaged: it has no qcow2 header.`)
  }

  const changing = async (change: Promise<void>) => {
    try {
      await change
    } catch (error) {
      if (lvm.hasNoSpace(error)) throw new PoolFull(error)
      if (lvm.hasNoMetadataSpace(error)) throw metadataFull(error)
      throw lvm.isInUse(error) ? inUse(error) : error
    }
  }

  const tracking = thinPool === undefined ? undefined : thinTracking(group, thinPool, groupNow)

  return {
    list: () => list(),
    tracking,
    ...(thinPool !== undefined && {
      cloning: {
        supports: async ({ path }) =>
          (await groupNow()).volumes.some(({ name, pool }) => pathOf(name) === path && pool === thinPool),
        async clone(from, to) {
          await files.sync(from.path)
          await changing(lvm.cloneThinVolume(group, nameIn(from.path), nameIn(to.path)))
        },
      },
    }),
    find,
    fileOf: part => ({ path: pathOf(nameOf(part)), format: part.format }),

    async space(how) {
      const pool = (await groupNow(how)).volumes.find(({ name, isThinPool }) => name === thinPool && isThinPool)
      if (pool?.dataPercent === undefined)
        throw new ApiError(
          'unavailable',
          'The LVM thin pool is not active. Check that all of its disks are connected, then reboot the host.',
        )
      if (/failed|read_only/.test(pool.health))
        throw new ApiError(
          'unavailable',
          'LVM reports that this pool is damaged, and it cannot be written to. See "Troubleshooting" in the help.',
        )
      // Without space for metadata nothing can be written either; LVM uses some of it from the start.
      const { dataPercent, metadataPercent = 0 } = pool
      const used = (metadataPercent < 80 ? dataPercent : Math.max(dataPercent, metadataPercent)) / 100
      return { capacityBytes: pool.sizeBytes, availableBytes: Math.floor(pool.sizeBytes * (1 - used)) }
    },

    virtualSizeIn,
    async virtualSizeOf({ path }) {
      const found = await find(path)
      if (found === undefined) throw new ApiError('unavailable', `${path} is missing.`)
      return await virtualSizeIn(found)
    },

    async make({ path }, sizeBytes) {
      const name = nameIn(path)
      if (thinPool === undefined) throw new Error('thin volumes need a thin pool')
      if ((await find(path)) !== undefined) return
      await ensureZeroing(await groupNow(), thinPool)
      await changing(lvm.createVolume(group, thinPool, name, sizeBytes))
    },

    async grow({ path }, sizeBytes) {
      const found = await find(path)
      if (found !== undefined && found.sizeBytes < sizeBytes)
        await changing(lvm.growVolume(group, nameIn(path), sizeBytes))
    },

    async remove({ path }) {
      const name = nameIn(path)
      for (const snapshot of (await tracking?.list()) ?? [])
        if (snapshot.path === path) await tracking?.remove(snapshot)
      if ((await find(path)) !== undefined) await changing(lvm.removeVolume(group, name))
    },

    async refuseOpen({ path }) {
      const isClosed = async () => (await list({ maxAgeMs: 0 })).find(each => each.path === path)?.isOpen !== true
      if (!(await pollUntil(isClosed, RELEASE))) throw inUse()
    },
  }
}
