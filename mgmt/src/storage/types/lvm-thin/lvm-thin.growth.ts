import { lengthOf } from '../../../system/disks/extents.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import { oncePerSize } from '../disk-growth.ts'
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

/** On the group until its thin pool has the new space, which otherwise looks like space that an administrator keeps free. */
const GROWING = 'limiquantix.growing'

/** Gives the new space of disks that were enlarged to the thin pool. Continues an attempt that was interrupted. */
export function groupGrowth(measure = lengthOf) {
  const whenResized = oncePerSize(measure)
  return async ({ name, disks, extentBytes, tags }: lvm.VolumeGroup, thinPool: string): Promise<void> => {
    let isGrowing = tags.includes(GROWING)
    for (const { path, sizeBytes } of disks) {
      if ((await measure(path)) - sizeBytes <= LEAST_EXTENTS * extentBytes) continue
      await whenResized(path, async () => {
        if (!isGrowing) await lvm.changeTags(name, { add: [GROWING], remove: [] })
        isGrowing = true
        await lvm.resizeDisk(path)
      })
    }
    if (!isGrowing) return
    await growIntoGroup(name, thinPool)
    await lvm.changeTags(name, { add: [], remove: [GROWING] })
  }
}
