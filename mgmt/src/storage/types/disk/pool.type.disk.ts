import { join } from 'node:path'
import { inspectJoinedDisks } from '../../../../../installer/execute/serving.ts'
import { ApiError } from '../../../core/api/errors.ts'
import { succeeds } from '../../../core/lib/succeeds.ts'
import { growXfs, makeXfs } from '../../../system/disks/mkfs.ts'
import { wipe } from '../../../system/disks/wipefs.ts'
import { labelMounted, labelUnmounted, readXfsLabel } from '../../../system/disks/xfs-label.ts'
import * as files from '../../../system/files/files.ts'
import { isMounted, mountAt, unmountAt } from '../../../system/systemd/mount-unit.ts'
import { diskWithId, requireBlank, requireUnused } from '../../disks/disk.rules.ts'
import { claimedDisk, isOfOtherHost, labelOfHost, ownerBy, POOL_LABEL } from '../../disks/pool-owner.rules.ts'
import { isSeenByOthers } from '../../disks/transport.rules.ts'
import { createDirPool, type DirPoolOptions } from '../../driver/pool.driver.dir.ts'
import { oncePerSize } from '../disk-growth.ts'
import { refuseUnreachable } from '../lvm-space-cache.ts'
import { mountPointOf } from '../mount-point.ts'
import type { PoolRef, PoolType, PoolTypeOptions } from '../pool.types.ts'
import type { DiskSource } from './source.schema.ts'

const OPTIONS = ['noatime', 'nosuid', 'nodev', 'noexec']

/**
 * The file system has the id of the pool that it was created for, which identifies it wherever the disk is connected.
 */
const deviceOf = ({ id }: PoolRef, { fileSystem = id }: DiskSource) => join('/dev/disk/by-uuid', fileSystem)
const isThere = async (pool: PoolRef, source: DiskSource) =>
  (await files.linkTarget(deviceOf(pool, source))) !== undefined

const missing = (disk: string) => new ApiError('unavailable', `The disk "${disk}" is missing. Check its cable or slot.`)

/** A pool on one disk of the host `hostId`, with an XFS file system. */
export function createDiskType({
  hostId,
  hostsAround = async () => [],
  log,
}: Pick<PoolTypeOptions, 'hostId' | 'hostsAround'> & Pick<DirPoolOptions, 'log'>): PoolType<DiskSource> {
  const pathOf = ({ id }: PoolRef) => mountPointOf(id)
  const whenResized = oncePerSize()
  const disks = async () => (await inspectJoinedDisks()).disks
  /** After errors the file system shuts down: it still reports its size, but reads nothing. */
  const responds = async (path: string) => await succeeds(files.listNames(path))
  const ownLabel = labelOfHost(hostId)
  /** A disk that is not found by its name may be one of a storage system. */
  const mayBeShared = async (id: string) => {
    const disk = diskWithId(await disks(), id)
    return disk === undefined || isSeenByOthers(disk)
  }
  /** Throws `in_use` when another host may have the file system mounted. True when it has to be claimed. */
  const needsClaim = async (device: string, disk: string) => {
    await refuseUnreachable([device])
    const { label } = await readXfsLabel(device)
    if (label === ownLabel || !(await mayBeShared(disk))) return false
    if (isOfOtherHost(label, hostId)) throw claimedDisk(disk)
    return true
  }

  return {
    shared: false,

    async check({ disk, fileSystem }, { others }) {
      if (fileSystem === undefined) return void requireBlank(await disks(), disk, others)
      const { path } = requireUnused(await disks(), disk)
      const device = join('/dev/disk/by-uuid', fileSystem)
      if ((await files.linkTarget(device)) === undefined || !(await files.isSame(path, device)))
        throw new ApiError('not_found', `There is no pool with this file system on ${path}.`)
      await needsClaim(device, disk)
    },

    async create(pool, { disk, fileSystem }, task) {
      const [device] = task.devices ?? []
      if (fileSystem !== undefined) {
        task.log(`Using the existing pool on ${disk}`)
        if (device === undefined || !(await mayBeShared(disk))) return
        // An encrypted pool cannot be released beforehand, because its label is hidden. The passphrase confirms what a
        // release would, and so cannot overrule an owner that is seen running.
        const owner = ownerBy((await readXfsLabel(device)).label, await hostsAround())
        if (owner.isRunning) throw new ApiError('in_use', `The disk "${disk}" cannot be used. ${owner.problem}`)
        return await labelUnmounted(device, ownLabel)
      }
      const path = device ?? requireBlank(await disks(), disk).path
      task.log(`Creating a file system on ${path}`)
      await makeXfs(path, (await mayBeShared(disk)) ? ownLabel : POOL_LABEL, pool.id, task.signal)
    },

    async attach(pool, source, { signal }) {
      if (!(await isThere(pool, source))) throw missing(source.disk)
      const [path, device] = [pathOf(pool), deviceOf(pool, source)]
      const isUnclaimed = await needsClaim(device, source.disk)
      const wasMounted = await isMounted(path)
      if (!wasMounted || !(await responds(path))) {
        // The disk was unplugged, and is back under another name.
        if (wasMounted) await unmountAt(path)
        await mountAt(path, device, { type: 'xfs', options: OPTIONS, signal })
      }
      if (isUnclaimed) await labelMounted(path, ownLabel)
    },

    async detach(pool) {
      if (await isMounted(pathOf(pool))) await unmountAt(pathOf(pool))
    },

    async destroy(pool, source, task) {
      const { disk, fileSystem } = source
      if (fileSystem !== undefined) {
        const device = deviceOf(pool, source)
        const isOwn = (await isThere(pool, source)) && (await readXfsLabel(device)).label === ownLabel
        if (isOwn) await labelUnmounted(device, POOL_LABEL).catch(() => task.log('The disk remains marked as in use.'))
        return task.log(`The data on the disk ${disk} was kept. You can erase the disk on the host page.`)
      }
      const found = diskWithId(await disks(), disk)
      if (found === undefined) {
        task.log(`The disk ${disk} is missing, and was not erased.`)
        return
      }
      // A disk with other content now belongs to someone else. Without a serial number, its name may refer to another
      // disk.
      if (found.content !== 'xfs' || !(await files.isSame(found.path, deviceOf(pool, source)))) return
      // An interrupted removal is completed at the next start: another host may have taken the pool over by then.
      const isOthers = isSeenByOthers(found) && isOfOtherHost((await readXfsLabel(found.path)).label, hostId)
      if (!isOthers) await wipe([found.path])
    },

    async space(pool, source) {
      const { disk } = source
      if (!(await isThere(pool, source))) throw missing(disk)
      const path = pathOf(pool)
      if (!(await isMounted(path))) throw new ApiError('unavailable', `The disk "${disk}" is not mounted.`)
      if (!(await responds(path)))
        throw new ApiError('unavailable', `The disk "${disk}" reports errors. Check its health and the host log.`)
      return await files.spaceOf(path)
    },

    grow: (pool, source) => whenResized(deviceOf(pool, source), () => growXfs(pathOf(pool))),

    open: pool => createDirPool({ root: pathOf(pool), requireMount: true, log }),
  }
}
