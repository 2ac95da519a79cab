import type { Endpoint, EtcdClient } from '../../../system/etcd/client.ts'
import { LIMIT_BYTES } from '../../../system/etcd/member.config.ts'
import { clearFull, compact, defragment, memberStatus } from '../../../system/etcd/members.ts'
import { parseQuota } from '../../../system/etcd/metrics.ts'
import { isTight, type Occupancy, upkeepPlan } from './upkeep.plan.ts'

/** More steps than a member ever needs at once. */
const STEPS = 6
/** While the database is tight, deleted records have to leave it without waiting for more history. */
const TIGHT_EVERY_MS = 60_000
/** After a failure, and while nothing helps, so that the member is not paused again and again. */
const PAUSE_MS = 10_000

/** Keeps the database of this host's member of etcd far below its quota, and knows how full the cluster's is. */
export function databaseUpkeep(client: EtcdClient) {
  const sizes = { limit: LIMIT_BYTES, keptBytes: 0 }
  let [fileBytes, writtenBytes] = [0, 0]
  let [compactedAt, pausedUntil] = [-Infinity, 0]
  let quotaOf: string | undefined
  let isRunning = false

  const isOverdue = (status: Occupancy) =>
    isTight(status, sizes.limit) && performance.now() - compactedAt > TIGHT_EVERY_MS

  const readQuota = async (endpoint: Endpoint) => {
    sizes.limit = parseQuota(await client.metrics(endpoint))
    quotaOf = endpoint.url
  }

  const maintain = async (endpoint: Endpoint) => {
    let isCompacted = false
    for (let count = 0; count < STEPS; count++) {
      const status = await memberStatus(client, endpoint)
      if (isCompacted) sizes.keptBytes = status.usedBytes
      const step = !isCompacted && isOverdue(status) ? 'compact' : upkeepPlan(status, sizes, isCompacted)
      if (step === undefined) return !status.isFull
      if (step === 'compact') {
        // Another member may have done it.
        await compact(client, endpoint, status.revision).catch(error => {
          if (!/has been compacted/.test(String(error))) throw error
        })
        ;[isCompacted, compactedAt] = [true, performance.now()]
      } else if (step === 'defragment') await defragment(client, endpoint)
      else await clearFull(client, endpoint, status.id)
    }
    return false
  }

  return {
    /** From 0 to 1, with what this host has written since the last status. */
    fullness: () => (fileBytes + writtenBytes) / sizes.limit,
    /** Returns whether so much was written that the next status should not wait. */
    noteWritten(bytes: number): boolean {
      writtenBytes += bytes
      return writtenBytes > sizes.limit / 32
    },
    /** Takes the status of the member in use, which is maintained if it is this host's own. */
    observe(endpoint: Endpoint, status: Occupancy, isOwn: boolean): void {
      ;[fileBytes, writtenBytes] = [status.bytes, 0]
      // etcd reports the space of a compaction a moment later, and other members compact too.
      sizes.keptBytes = Math.min(sizes.keptBytes, status.usedBytes)
      const isDue = () => isOwn && (isOverdue(status) || upkeepPlan(status, sizes, false) !== undefined)
      if (isRunning || performance.now() < pausedUntil || (quotaOf === endpoint.url && !isDue())) return
      const run = async () => {
        if (quotaOf !== endpoint.url) await readQuota(endpoint).catch(() => {})
        return isDue() ? await maintain(endpoint) : quotaOf === endpoint.url
      }
      const end = (hasHelped: boolean) => {
        isRunning = false
        if (!hasHelped) pausedUntil = performance.now() + PAUSE_MS
      }
      isRunning = true
      // The alert on the size of the database reports an upkeep that keeps failing.
      run().then(end, () => end(false))
    },
  }
}
