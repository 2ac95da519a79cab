import { lengthOf } from '../../../system/disks/extents.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { diskSizes } from '../disk-growth.ts'
import { grownBy } from './lvm-thin.rules.ts'

export const groupNamed = async (name: string): Promise<lvm.VolumeGroup | undefined> =>
  (await lvm.readGroups({ maxAgeMs: 0 })).find(group => group.name === name)

/** Gives the free space of a group to its thin pool, even while that is in use. */
export async function growIntoGroup(name: string, thinPool: string): Promise<void> {
  const group = await groupNamed(name)
  const pool = group?.volumes.find(volume => volume.name === thinPool)
  const more = group && pool && grownBy(pool, group)
  if (pool === undefined || more === undefined) return
  // Metadata first: without space for it, more data space cannot be used.
  if (more.metadataBytes > 0) await lvm.growMetadata(name, thinPool, more.metadataBytes)
  await lvm.growVolume(name, thinPool, pool.sizeBytes + more.dataBytes)
}

/** LVM never uses the last part of a disk: fewer extents than this do not count as new space. */
const LEAST_EXTENTS = 16

/** Gives the new space of disks that were enlarged to the thin pool. */
export function groupGrowth(measure = lengthOf) {
  const sizes = diskSizes(measure)
  return async ({ name, disks, extentBytes }: lvm.VolumeGroup, thinPool: string): Promise<void> => {
    const larger: string[] = []
    for (const { path, sizeBytes } of disks) {
      const isLarger = (await measure(path)) - sizeBytes > LEAST_EXTENTS * extentBytes
      if (isLarger && (await sizes.isNew(path))) larger.push(path)
    }
    for (const path of larger) await lvm.resizeDisk(path)
    if (larger.length > 0) await growIntoGroup(name, thinPool)
  }
}
