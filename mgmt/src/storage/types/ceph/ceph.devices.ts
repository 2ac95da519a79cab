import { readHeads } from '../../../system/ceph/heads.ts'
import * as rbd from '../../../system/ceph/rbd.ts'
import { backingOf } from '../../driver/volume.files.ts'
import { partOf } from '../lvm-thin/lvm-thin.rules.ts'

/**
 * Disconnects images whose volumes have moved to other hosts, which cannot delete them until then. `isOwn` tells whether
 * this host has a volume.
 */
export function createReleases(isOwn: (volumeId: string) => Promise<boolean>) {
  /** Images that were of no use here the last time, by their devices: a VM may be about to arrive with one. */
  let before = new Set<string>()

  /** Connected images that no volume of this host consists of, or is based on. */
  const uselessIn = async (at: rbd.RbdPool): Promise<string[]> => {
    // The others are partitions on them.
    const connected = (await rbd.connectedImages(at.pool)).filter(name => partOf(name) !== undefined)
    const owned = await Promise.all(connected.map(async name => await isOwn(partOf(name)?.volumeId ?? '')))
    if (!owned.includes(false)) return []
    const heads = await readHeads(at, connected)
    const bases = await Promise.all(
      connected.map(async (name, index) => {
        const head = heads[index] ?? Buffer.alloc(0)
        const read = async (_path: string, from: number, length: number) => head.subarray(from, from + length)
        // A raw disk may begin with any bytes: its guest wrote it.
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

  return async (pools: readonly rbd.RbdPool[]): Promise<void> => {
    const now = new Set<string>()
    for (const at of pools) {
      for (const name of await uselessIn(at)) {
        const device = rbd.devicePath(at.pool, name)
        now.add(device)
        // One that a VM uses stays.
        if (before.has(device)) await rbd.disconnectImage(at, name).catch(() => {})
      }
    }
    before = now
  }
}
