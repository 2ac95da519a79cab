import { ApiError, notFound } from '../../../core/api/errors.ts'
import * as ceph from '../../../system/ceph/ceph.ts'
import * as daemons from '../../../system/ceph/daemons.ts'
import type { PoolRef, PoolTask } from '../pool.types.ts'
import { eraseDisk, localDisks, purgeOsd, releaseDisk, removeDisk } from './ceph.disks.ts'
import { discardLost, writeOff } from './ceph.loss.ts'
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

interface Removal {
  ids: readonly number[]
  copies: number
  acceptLoss?: boolean | undefined
}

/** A failed disk cannot be drained, and the pool already works without it, so it needs no replacement first. */
async function removeFailed(pool: PoolRef, removal: Removal, osds: readonly ceph.OsdUse[], task: PoolTask) {
  const { ids, copies, acceptLoss = false } = removal
  const left = osds.filter(({ id }) => !ids.includes(id))
  if (left.length === 0)
    throw new ApiError('illegal_state', 'The pool has no other disk. Add a disk first, or remove the pool.')
  const losesData = await writeOff(administration, { ids, acceptLoss, remedy: 'Reconnect the missing disks' }, task)
  task.log(ids.length === 1 ? 'Removing the failed disk' : `Removing ${ids.length} failed disks`)
  for (const id of ids) await purgeOsd(id)
  for (const disk of (await localDisks(pool)).filter(({ osd }) => osd !== undefined && ids.includes(osd)))
    await (losesData ? releaseDisk(pool, disk) : eraseDisk(disk)).catch(error =>
      task.log(`The disk cannot be written, so its data remains on it: ${error.message}`),
    )
  if (hostsOf(left).length < hostsOf(osds).length) await spreadCopies(copies, left)
  if (losesData) await discardLost(administration, task)
}

/** Drains disks unless they have failed, then erases them. When cancelled, they return to service. */
export async function removeDisks(pool: PoolRef, removal: Removal, task: PoolTask): Promise<void> {
  const { ids, copies } = removal
  // The OSD daemon of a disconnected or unresponsive disk still exists on this host.
  const here = await localOsdIds(pool)
  const missing = ids.find(id => !here.includes(id))
  if (missing !== undefined) throw notFound('disk', String(missing))
  const osds = await ceph.osds(administration)
  const own = osds.filter(({ id }) => ids.includes(id))
  if (own.length > 0 && own.every(({ isUp }) => !isUp)) return await removeFailed(pool, removal, osds, task)
  const current = own.map(({ id }) => String(id))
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
        own.map(osd => ({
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
    // The monitors do not respond during an election, which must not undo hours of copying.
    const status = await ceph.status(administration, signal).catch(error => {
      if (!ceph.isSilent(error)) throw error
    })
    if (status) progress(Math.floor(ceph.completeness(status.pgmap) * 100), 100)
    return false
  }
  await poll(isSafe, Number.POSITIVE_INFINITY, signal)
}
