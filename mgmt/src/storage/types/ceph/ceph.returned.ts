import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import * as lvm from '../../../system/disks/lvm.ts'
import type { PoolRef } from '../pool.types.ts'
import { knownDisks, localDisks, tagsOf } from './ceph.disks.ts'
import { nameOfHost } from './ceph.rules.ts'

/**
 * Cleans up after a cluster removed this host while it was offline: its daemons are rejected by the others, and would
 * restart endlessly. The content of the disks is kept until the user erases them: it may be the only copy of data whose
 * loss was accepted.
 */
export async function cleanUpAfterRemoval(hostId: string, pool: Pick<PoolRef, 'id'>): Promise<void> {
  const at = { configFile: daemons.CONFIG }
  // Read first: disks that are being added are registered in the cluster before they appear here.
  const here = await localDisks(pool)
  const [known, { monitors }] = [await knownDisks(), await ceph.monitorMap(at)]
  const removed = here.filter(({ osd, uuid }) => osd !== undefined && !known.some(disk => disk.uuid === uuid))
  for (const disk of removed) {
    await daemons.removeDaemon(`osd.${disk.osd}`)
    await lvm.deactivateGroup(disk.group.name)
    await lvm.ignoreDisks(disk.group.disks.map(({ path }) => path))
    // Done last: the host belongs to the pool until then, so an interrupted call is repeated.
    await lvm.removeTag(disk.group.name, ...tagsOf(pool, disk))
  }
  const name = nameOfHost(hostId)
  if (removed.length < here.length || monitors.includes(name)) return
  // A disk that is disconnected is not found here, and needs its daemon when it returns.
  if ((await ceph.osdsByMonitors(at)).every(({ host }) => host !== name)) await daemons.removeAll()
}
