import type { PoolAccess } from '../../../storage/storage.port.ts'
import type { LostStorageContext } from './lost-storage.context.ts'
import { createWriteWatch, type VmInPool } from './write-watch.ts'

/** A VM of this host that should be running, and has a disk in a lost pool: one that is offline, and completes none of its writes. */
export interface Stall {
  readonly id: string
  readonly isOn: boolean
  readonly isProtected: boolean
  /** The lost ones. */
  readonly pools: readonly PoolAccess[]
  readonly lostAt: number
  /** Since when another host has been offering to run it, without a break. */
  readonly offeredAt: number | undefined
}

/** Returns a function that lists them in start order. It has no result before the hypervisor's first response. */
export function createStalls(context: LostStorageContext) {
  let known = new Map<string, Stall>()
  const writes = createWriteWatch(context)

  return async (evictedIds: readonly string[]): Promise<Stall[] | undefined> => {
    const hasLoss = evictedIds.length > 0 || context.storage.sharedPools().some(({ status }) => status === 'offline')
    const own = hasLoss && context.response() !== 'disabled' ? context.fencing.ownVms() : []
    if (own === undefined) return undefined
    const stalls: Stall[] = []
    const running: VmInPool[] = []
    for (const { id, isOn } of own) {
      const isEvicted = evictedIds.includes(id)
      if (!isOn && !isEvicted) continue
      // A service that has just started knows nothing about the storage of a running VM.
      const offline = (await context.poolsOf(id)).flatMap(pool =>
        pool?.status === 'offline' || (pool?.status === 'connecting' && !isOn) ? [pool] : [],
      )
      if (!isEvicted) running.push(...offline.map(pool => ({ vmId: id, poolId: pool.id })))
      const pools = offline.filter(pool => isEvicted || !writes.isWriting({ vmId: id, poolId: pool.id }))
      if (pools.length === 0) continue
      const now = context.guard.now()
      const { lostAt = now, offeredAt = now } = known.get(id) ?? {}
      const isOffered = context.offersFor(id).some(hostId => hostId !== context.core.hostId)
      const reason = context.protections.of(id)
      const isProtected = reason === null || (reason === undefined && isEvicted)
      stalls.push({ id, isOn, isProtected, pools, lostAt, offeredAt: isOffered ? offeredAt : undefined })
    }
    writes.follow(running)
    known = new Map(stalls.map(stall => [stall.id, stall]))
    return stalls
  }
}
