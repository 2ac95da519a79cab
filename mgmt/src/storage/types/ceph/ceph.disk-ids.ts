import { type Disk, diskWithId, requireBlank } from '../../disks/disk.rules.ts'
import type { PoolRef } from '../pool.types.ts'
import { localDisks } from './ceph.disks.ts'

/** The disks of this host, by the ids in requests. */

/** The paths of those disks that the pool lacks: an interrupted attempt may have added the others. */
export async function disksToAdd(disks: readonly Disk[], pool: PoolRef, ids: readonly string[]): Promise<string[]> {
  const used = (await localDisks(pool)).flatMap(({ osd, group }) => (osd === undefined ? [] : group.disks))
  const isUsed = (id: string) => used.some(({ path }) => path === diskWithId(disks, id)?.path)
  return ids.filter(id => !isUsed(id)).map(id => requireBlank(disks, id).path)
}

/** The one of these ids by which the pool knows a disk of the cluster. */
export async function idOfDisk(
  disks: readonly Disk[],
  pool: PoolRef,
  osd: number,
  ids: readonly string[],
): Promise<string | undefined> {
  const paths = (await localDisks(pool)).find(disk => disk.osd === osd)?.group.disks.map(({ path }) => path) ?? []
  return ids.find(id => paths.includes(diskWithId(disks, id)?.path ?? ''))
}
