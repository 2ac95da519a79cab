import { readHeads } from '../../../system/ceph/heads.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { backingOf } from '../../driver/volume.files.ts'
import { createAdmissions } from '../admissions.ts'
import { partOf } from '../lvm-thin/lvm-thin.rules.ts'

/**
 * Unmaps the images of volumes that have moved to other hosts, which cannot delete them while they are mapped. `isOwn`
 * tells whether a volume belongs to this host.
 */
export function createReleases(isOwn: (volumeId: string) => Promise<boolean>) {
  const { admit, incoming } = createAdmissions()
  const isNeeded = async (volumeId: string) => incoming().includes(volumeId) || (await isOwn(volumeId))
  /** Images that were unused at the last check, by device. They get one more round, because a record may be late. */
  let before = new Set<string>()

  /** Mapped images that are not in the backing chain of any volume that this host has or expects. */
  const uselessIn = async (at: rbd.RbdPool): Promise<string[]> => {
    // The others are partitions on them.
    const connected = (await rbd.connectedImages(at.pool)).filter(name => partOf(name) !== undefined)
    const owned = await Promise.all(connected.map(async name => await isNeeded(partOf(name)?.volumeId ?? '')))
    if (!owned.includes(false)) return []
    const heads = await readHeads(at, connected)
    const bases = await Promise.all(
      connected.map(async (name, index) => {
        const head = heads[index] ?? Buffer.alloc(0)
        const read = async (_path: string, from: number, length: number) => head.subarray(from, from + length)
        // The guest controls the content of a raw disk, so its format must not be probed.
        return partOf(name)?.format === 'qcow2' ? await backingOf(rbd.devicePath(at.pool, name), read) : undefined
      }),
    )
    const needed = new Set<string>()
    const need = (name: string) => {
      const index = connected.indexOf(name)
      if (index < 0 || needed.has(name)) return
      needed.add(name)
      const base = bases[index]
      if (base !== undefined) need(base.path.slice(base.path.lastIndexOf('/') + 1))
    }
    for (const [index, name] of connected.entries()) if (owned[index]) need(name)
    return connected.filter(name => !needed.has(name))
  }

  const release = async (pools: readonly rbd.RbdPool[]): Promise<void> => {
    const now = new Set<string>()
    for (const at of pools) {
      for (const name of await uselessIn(at)) {
        const device = rbd.devicePath(at.pool, name)
        now.add(device)
        // An image that a VM uses stays mapped, and so does one whose migration has begun since.
        if (before.has(device) && !incoming().includes(partOf(name)?.volumeId ?? ''))
          await rbd.disconnectImage(at, name).catch(() => {})
      }
    }
    before = now
  }
  return { admit, release }
}
