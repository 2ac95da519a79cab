import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { isReachable } from '../../system/disks/reachable.ts'
import type { Space } from '../storage.driver.ts'

/** LVM runs one command at a time: while it is busy, its last reply is reused for a while. */
const BUSY = { waitMs: 3_000, lastsMs: 90_000 }

/** Caches the space of LVM pools, by id. */
export function lvmSpaceCache() {
  const latest = new Map<string, { space: Space; at: number }>()
  return async (poolId: string, ask: () => Promise<Space>): Promise<Space> => {
    const before = latest.get(poolId)
    const asked = ask().then(space => {
      latest.set(poolId, { space, at: Date.now() })
      return space
    })
    if (before === undefined || Date.now() - before.at > BUSY.lastsMs) return await asked
    const orCached = asked.catch(error => {
      if (error instanceof ApiError) throw error
      return before.space
    })
    return await Promise.race([orCached, delay(BUSY.waitMs, before.space, { ref: false })])
  }
}

/** Throws `unavailable` for unresponsive disks, which would block all LVM commands. */
export async function refuseUnreachable(disks: readonly string[]): Promise<void> {
  const isThere = await Promise.all(disks.map(disk => isReachable(disk)))
  const away = disks.filter((_, index) => !isThere[index])
  if (away.length > 0)
    throw new ApiError('unavailable', `${away.join(', ')} is not responding. Check the storage system.`)
}
