import { ApiError, notFound } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { PoolRef, PoolTask } from '../pool.types.ts'
import { localDisks, purgeOsd, removeDisk } from './ceph.disks.ts'
import { poll } from './ceph.poll.ts'
import { fits, hostsOf, lacksPairs, NEEDS_PAIRS } from './placement.rules.ts'
import { spreadCopies } from './placement.ts'

const administration = { configFile: daemons.CONFIG }
/** The other disks must stay below this share. */
const MAX_USED = 0.8

/** Throws when the other disks have no space for the data of these. */
export function refuseRemoval(osds: readonly ceph.OsdUse[], ids: readonly number[], copies: number): void {
  const others = osds.filter(osd => !ids.includes(osd.id) && osd.isUp && osd.isIn)
  const [these, one] = ids.length === 1 ? ['this disk', 'a disk'] : ['these disks', 'more disks']
  if (others.length < copies)
    throw new ApiError(
      'illegal_state',
      `The pool keeps ${copies} copies, each on a different disk: without ${these}, only ${others.length} would remain. Add ${one} first.`,
    )
  if (lacksPairs(copies, others)) throw new ApiError('illegal_state', `${NEEDS_PAIRS} Add ${one} first.`)
  const used = osds.reduce((sum, { usedBytes }) => sum + usedBytes, 0)
  const capacity = others.reduce((sum, { sizeBytes }) => sum + sizeBytes, 0)
  // The total can suffice while one host is too small for its copies.
  const isKnown = others.every(({ weightBytes }) => weightBytes !== undefined)
  if (used > capacity * MAX_USED || (isKnown && !fits(used / copies, copies, others)))
    throw new ApiError(
      'no_space',
      `The other disks do not have enough space for the data on ${these}. Add a disk first.`,
    )
}

/** The OSD numbers of this host, including those of disconnected disks. */
export async function localOsdIds(pool: Pick<PoolRef, 'id'>): Promise<number[]> {
  const ofDaemons = (await daemons.daemonsHere()).flatMap(name =>
    name.startsWith('osd.') ? Number(name.slice(4)) : [],
  )
  return [...new Set([...(await localDisks(pool)).flatMap(({ osd }) => osd ?? []), ...ofDaemons])].sort((a, b) => a - b)
}

/** Drains disks, then erases them. When cancelled, they return to service. */
export async function drainDisks(pool: PoolRef, ids: readonly number[], copies: number, task: PoolTask): Promise<void> {
  // The OSD daemon of a disconnected or unresponsive disk still exists on this host.
  const here = await localOsdIds(pool)
  const missing = ids.find(id => !here.includes(id))
  if (missing !== undefined) throw notFound('disk', String(missing))
  const osds = await ceph.osds(administration)
  const current = osds.filter(({ id }) => ids.includes(id)).map(({ id }) => String(id))
  if (current.length > 0) {
    refuseRemoval(osds, ids, copies)
    const left = osds.filter(({ id }) => !ids.includes(id))
    const isLast = hostsOf(left).length < hostsOf(osds).length
    if (isLast) await spreadCopies(copies, left)
    // A rule that chooses hosts first keeps choosing one whose disks are all out, unless it has no weight.
    // The added byte makes the weight a fraction in JSON, which is the type that the command declares.
    const weigh = (bytesOf: (osd: ceph.OsdUse) => number) =>
      ceph.commands(
        administration,
        osds
          .filter(({ id }) => ids.includes(id))
          .map(osd => ({
            prefix: 'osd crush reweight',
            name: `osd.${osd.id}`,
            weight: (bytesOf(osd) + 1) / 1024 ** 4,
          })),
      )
    task.log(`Copying ${ids.length === 1 ? 'its' : 'their'} data to the other disks`)
    await ceph.command(administration, { prefix: 'osd out', ids: current })
    try {
      if (isLast) await weigh(() => 0)
      await untilSafe(current, task)
    } catch (error) {
      await ceph.command(administration, { prefix: 'osd in', ids: current })
      if (isLast) await weigh(({ weightBytes, sizeBytes }) => weightBytes || sizeBytes)
      if (isLast) await spreadCopies(copies, osds)
      throw error
    }
  }
  task.log(ids.length === 1 ? 'Erasing the disk' : `Erasing ${ids.length} disks`)
  const disks = await localDisks(pool)
  for (const id of ids) {
    const disk = disks.find(({ osd }) => osd === id)
    await (disk === undefined ? purgeOsd(id) : removeDisk(disk))
  }
}

async function untilSafe(ids: readonly string[], { signal, progress }: PoolTask): Promise<void> {
  const isSafe = async () => {
    if (await ceph.areSafeToDestroy(administration, ids, signal)) return true
    const { pgmap } = await ceph.status(administration, signal)
    progress(Math.floor(ceph.completeness(pgmap) * 100), 100)
    return false
  }
  await poll(isSafe, Number.POSITIVE_INFINITY, signal)
}
