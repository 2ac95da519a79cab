import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { PoolRef } from '../pool.types.ts'
import { knownDisks, localDisks, releaseDisk } from './ceph.disks.ts'
import { nameOfHost } from './ceph.rules.ts'

/**
 * Cleans up after a cluster removed this host while it was offline: its daemons are rejected by the others, and would
 * restart endlessly.
 */
export async function cleanUpAfterRemoval(hostId: string, pool: Pick<PoolRef, 'id'>): Promise<void> {
  const at = { configFile: daemons.CONFIG }
  // Read first: disks that are being added are registered in the cluster before they appear here.
  const here = await localDisks(pool)
  const [known, { monitors }] = [await knownDisks(), await ceph.monitorMap(at)]
  const removed = here.filter(({ osd, uuid }) => osd !== undefined && !known.some(disk => disk.uuid === uuid))
  for (const disk of removed) {
    // Ceph gives the number of a removed disk to its replacement.
    const isReplaced = here.some(other => other.osd === disk.osd && !removed.includes(other))
    if (!isReplaced) await daemons.removeDaemon(`osd.${disk.osd}`)
    await releaseDisk(pool, disk)
  }
  const name = nameOfHost(hostId)
  if (removed.length < here.length || monitors.includes(name)) return
  // A disk that is disconnected is not found here, and needs its daemon when it returns.
  if ((await ceph.osdsByMonitors(at)).every(({ host }) => host !== name)) await daemons.removeAll()
}
