import { ApiError } from '../../core/api/errors.ts'
import { untouchableIds } from '../disputed-files.ts'
import type { StorageContext } from '../storage.context.ts'
import type { TrackingSnapshot } from '../storage.driver.ts'
import type { TrackingPort } from './tracking.port.ts'
import { hasExpired, isTooFull, MAX_USED_PERCENT } from './tracking.rules.ts'

/** Listing the snapshots of a pool takes a while, so it is rare unless the pool has just become too full. */
const SWEEP_MS = 3600_000

export interface TrackingService extends TrackingPort {
  /** Deletes the snapshots in a pool that have expired, or all if it is too full. */
  sweep(poolId: string): Promise<void>
}

export function createTrackingService({ core, pools, records, claims, now }: StorageContext): TrackingService {
  const swept = new Map<string, { at: number; wasFull: boolean }>()
  const snapshotsIn = (poolId: string) => {
    const { tracking } = pools.driverOf(poolId)
    if (tracking === undefined) throw new Error('this pool does not track changes')
    return tracking
  }
  const removeWhere = async (poolId: string, isUnwanted: (snapshot: TrackingSnapshot) => boolean) => {
    const { tracking } = pools.driverOf(poolId)
    for (const each of (await tracking?.list()) ?? []) if (isUnwanted(each)) await tracking?.remove(each)
  }

  const sweep = async (poolId: string) => {
    const driver = pools.driverOf(poolId)
    const space = driver.tracking && (await driver.space())
    if (space === undefined) return
    const [isFull, last] = [isTooFull(space), swept.get(poolId)]
    if (last?.wasFull === isFull && Math.abs(now() - last.at) < SWEEP_MS) return
    const own = new Set((await records.volumes.list()).filter(core.owns).map(({ id }) => id))
    for (const id of await untouchableIds({ core, claims }, poolId)) own.delete(id)
    await removeWhere(
      poolId,
      each => own.has(each.volumeId) && (isFull || hasExpired(each.checkpoint, core.clock.trusted(now()))),
    )
    swept.set(poolId, { at: now(), wasFull: isFull })
  }

  return {
    supports: ({ poolId, file }) => file.format === 'raw' && pools.driverOf(poolId).tracking !== undefined,

    async begin({ poolId, file }, checkpoint) {
      if (isTooFull(await pools.driverOf(poolId).space()))
        throw new ApiError('no_space', `Its pool is more than ${MAX_USED_PERCENT} % full.`)
      await snapshotsIn(poolId).take(file, checkpoint)
      swept.delete(poolId)
    },

    async changes({ poolId, file }, span, signal) {
      const snapshots = snapshotsIn(poolId)
      const areThere = async () => {
        const found = (await snapshots.list()).filter(({ path }) => path === file.path).map(each => each.checkpoint)
        return found.includes(span.from) && (span.to === undefined || found.includes(span.to))
      }
      if (!(await areThere())) return undefined
      const ranges = await snapshots.compare(file, span, signal)
      // A comparison with a snapshot that was deleted meanwhile may succeed, and be wrong.
      return (await areThere()) ? ranges : undefined
    },

    async keep(volumeId, checkpoints) {
      const { poolId } = (await records.volumes.require(volumeId)).config
      await removeWhere(poolId, each => each.volumeId === volumeId && !checkpoints.includes(each.checkpoint))
    },

    sweep,
  }
}
