import { ApiError } from '../../../core/api/errors.ts'
import { cached } from '../../../core/lib/cached.ts'
import { retry } from '../../../core/lib/retry.ts'
import { readHeads } from '../../../system/ceph/heads.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { sync } from '../../../system/files/files.ts'
import { inspectFile } from '../../content/content.rules.ts'
import { runInspection } from '../../content/inspection.ts'
import { baseOf, type ReadAt } from '../../driver/volume.files.ts'
import { PoolFull } from '../../pools/pool.full.ts'
import type { DiskFile, Space, TrackingDriver } from '../../storage.driver.ts'
import { isCheckpoint } from '../../tracking/checkpoint.rules.ts'
import { nameOf, partOf } from '../lvm-thin/lvm-thin.rules.ts'
import type { Age, Found, Volumes } from '../lvm-thin/lvm-thin.volumes.ts'

/** Cached, because lists request many volumes at once. */
const FRESH_MS = 5_000
/** A program that reads a device that was just written, such as udev, has it open for a moment. */
const RELEASE = { attempts: 10, everyMs: 300 }
const FREED = { attempts: 30, everyMs: 3_000 }

const inUse = (cause?: unknown) =>
  new ApiError('illegal_state', 'A running VM uses this volume. Shut the VM down first.', { cause })

const silent = (cause: unknown) =>
  new ApiError('unavailable', 'Ceph is not responding. Check the health of the pool, and the network.', { cause })

/** Translates an error when connecting to a pool into a message for the user. */
export function explainAccess(error: unknown): unknown {
  if (rbd.isDenied(error))
    return new ApiError(
      'unavailable',
      'Ceph denied access: the key is wrong, or the user has no permission for this pool.',
      {
        cause: error,
      },
    )
  if (rbd.isMissing(error))
    return new ApiError(
      'unavailable',
      'Ceph has no pool with this name. Check the name, or create the pool in Ceph first.',
      { cause: error },
    )
  if (rbd.isSilent(error)) return silent(error)
  const reason = rbd.reasonOf(error)
  if (reason === undefined) return error
  const advice = rbd.hasNoSpace(error)
    ? 'Free up space in the pool, or raise its quota.'
    : 'Check the monitors and the pool.'
  return new ApiError('unavailable', `Ceph reports "${reason}". ${advice}`, { cause: error })
}

/** Translates an error when changing a volume into a message for the user. */
export function explainChange(error: unknown): unknown {
  if (rbd.hasNoSpace(error)) return new PoolFull(error)
  if (rbd.isBusy(error)) return inUse(error)
  return rbd.isSilent(error) ? silent(error) : error
}

/**
 * RBD images in a Ceph pool, as block devices: each is mapped when this host first needs it. QEMU and its tools use
 * them like logical volumes. `register` is called before a device is used.
 */
export function imagesIn(at: rbd.RbdPool, space: () => Promise<Space>, register = async () => {}): Volumes {
  const pathOf = (name: string) => rbd.devicePath(at.pool, name)
  const nameIn = (path: string) => {
    const name = path.slice(path.lastIndexOf('/') + 1)
    if (partOf(name) !== undefined && path === pathOf(name)) return name
    throw new ApiError('invalid_request', `${path} is not a volume of this pool.`)
  }

  const images = cached(() => rbd.listImages(at), FRESH_MS)
  /** Cached results are outdated. */
  const changing = async (change: Promise<unknown>) => {
    try {
      await change
    } catch (error) {
      throw explainChange(error)
    } finally {
      images.forget()
    }
  }

  const list = async (): Promise<Found[]> =>
    (await images()).flatMap(({ name, sizeBytes, allocatedBytes }) => {
      const part = partOf(name)
      return part === undefined ? [] : { ...part, path: pathOf(name), sizeBytes, allocatedBytes, isOpen: false }
    })
  const find = async (path: string) => (await list()).find(each => each.path === path)

  let latestHeads: { heads: Promise<Map<string, Buffer>>; at: number } | undefined
  const heads = async (): Promise<Map<string, Buffer>> => {
    const paths = (await list()).flatMap(({ format, path }) => (format === 'qcow2' ? path : []))
    const read = await readHeads(at, paths.map(nameIn)).catch(error => {
      latestHeads = undefined
      throw explainChange(error)
    })
    return new Map(paths.map((path, index) => [path, read[index] ?? Buffer.alloc(0)]))
  }
  const reader = async ({ maxAgeMs }: Age = { maxAgeMs: 0 }): Promise<ReadAt> => {
    if (latestHeads === undefined || Date.now() - latestHeads.at >= maxAgeMs)
      latestHeads = { heads: heads(), at: Date.now() }
    const known = await latestHeads.heads
    let fresh: Promise<ReadAt> | undefined
    return async (path, position, length) => {
      const head = known.get(path) ?? Buffer.alloc(0)
      if (head.length > 0 || maxAgeMs === 0) return head.subarray(position, position + length)
      // The image may have been created or formatted since.
      fresh ??= reader()
      return await (await fresh)(path, position, length)
    }
  }

  const virtualSizeIn = async ({ path, format, sizeBytes }: Found, given?: ReadAt) => {
    if (format === 'raw') return sizeBytes
    const read = given ?? (await reader())
    const seen = await runInspection(inspectFile(sizeBytes), (from, length) => read(path, from, length))
    if ('format' in seen && seen.format === 'qcow2') return seen.virtualSizeBytes
    throw new ApiError('verification_failed', `${path} is damaged: it has no qcow2 header.`)
  }
  /** A device whose client was blocklisted never works again: by fencing, or by a host that has broken its lock. */
  const map = async (name: string) => {
    if (await rbd.isBlocklisted(at.pool, name)) await changing(rbd.disconnectImage(at, name))
    await changing(rbd.connectImage(at, name))
    await register()
  }
  const connect = async (file: DiskFile) => {
    for (let next: DiskFile | undefined = file; next !== undefined;) {
      await map(nameIn(next.path))
      next = next.format === 'qcow2' ? await baseOf(next.path) : undefined
    }
  }

  /** A host that had the volume before unmaps it within a minute. */
  const removeWhenFree = (name: string) =>
    retry(() => rbd.removeImage(at, name), { ...FREED, when: rbd.isBusy }).catch(error => {
      if (!rbd.isMissing(error)) throw error
    })

  const tracking: TrackingDriver = {
    list: async () =>
      (await images()).flatMap(({ name, snapshots }) => {
        const volumeId = partOf(name)?.volumeId
        if (volumeId === undefined) return []
        return snapshots.filter(isCheckpoint).map(checkpoint => ({ volumeId, checkpoint, path: pathOf(name) }))
      }),
    async take({ path }, checkpoint) {
      await sync(path)
      await changing(rbd.createSnapshot(at, nameIn(path), checkpoint))
    },
    async compare({ path }, span, signal) {
      if (span.to === undefined) await sync(path)
      return await rbd.diff(at, nameIn(path), span, signal)
    },
    remove: ({ path, checkpoint }) =>
      changing(
        rbd.removeSnapshot(at, nameIn(path), checkpoint).catch(error => {
          if (!rbd.isMissing(error)) throw error
        }),
      ),
  }

  return {
    space,
    tracking,
    find,
    list,
    fileOf: part => ({ path: pathOf(nameOf(part)), format: part.format }),
    virtualSizeIn,

    connect,
    reader,

    async layers() {
      const [found, read] = [await list(), await reader()]
      return await Promise.all(
        found.map(async ({ path, format, volumeId, allocatedBytes }) => {
          // The guest controls the content of a raw disk, so its format must not be probed.
          const base = format === 'qcow2' ? await baseOf(path, read) : undefined
          return { path, format, volumeId, base, allocatedBytes }
        }),
      )
    },

    /** It is about to be used. */
    async virtualSizeOf(file) {
      const found = await find(file.path)
      if (found === undefined) throw new ApiError('unavailable', `${file.path} is missing.`)
      await connect(file)
      return await virtualSizeIn(found)
    },

    async make({ path }, sizeBytes, base) {
      const name = nameIn(path)
      if (base !== undefined) await connect(base)
      await changing(
        rbd.createImage(at, name, sizeBytes).catch(error => {
          if (!rbd.isThere(error)) throw error
        }),
      )
      await map(name)
    },

    async grow({ path }, sizeBytes) {
      const found = await find(path)
      if (found !== undefined && found.sizeBytes < sizeBytes) await changing(rbd.growImage(at, nameIn(path), sizeBytes))
    },

    async remove({ path }) {
      const name = nameIn(path)
      await changing(rbd.disconnectImage(at, name))
      for (const snapshot of await tracking.list()) if (snapshot.path === path) await tracking.remove(snapshot)
      await changing(removeWhenFree(name))
    },

    /** An open device stays mapped; unmapping also drops the kernel's cache of its content. */
    async refuseOpen(file) {
      const name = nameIn(file.path)
      const reconnect = async () => {
        await rbd.disconnectImage(at, name)
        await connect(file)
      }
      await retry(reconnect, { ...RELEASE, when: rbd.isBusy }).catch(error => Promise.reject(explainChange(error)))
    },
  }
}
