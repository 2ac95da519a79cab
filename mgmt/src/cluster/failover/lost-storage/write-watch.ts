import type { LostStorageContext } from './lost-storage.context.ts'

const ASK_EVERY_MS = 3_000
/** Idle guests write about every half minute. */
const WORKS_FOR_MS = 45_000

export interface VmInPool {
  readonly vmId: string
  readonly poolId: string
}

interface Watched extends VmInPool {
  /** Never while a question is open: a second one would block another worker of libvirtd. */
  askAt: number
  count?: number | undefined
  wroteAt?: number
}

const keyOf = ({ vmId, poolId }: VmInPool) => `${vmId} ${poolId}`

/**
 * A pool is offline when its check fails, which an overloaded host also causes. A guest whose writes go on completing has
 * not lost it. Nothing waits for these questions, so they cannot delay a failover.
 */
export function createWriteWatch({ guard, vms }: Pick<LostStorageContext, 'guard' | 'vms'>) {
  let watched = new Map<string, Watched>()

  const ask = async (each: Watched) => {
    each.askAt = Number.POSITIVE_INFINITY
    const count = (await vms().completedWrites(each.vmId, each.poolId)) ?? each.count
    if (count !== undefined && count > (each.count ?? count)) each.wroteAt = guard.now()
    each.count = count
    each.askAt = guard.now() + ASK_EVERY_MS
  }

  return {
    /** Asks these VMs about these offline pools, and forgets all others. To be called regularly. */
    follow(all: readonly VmInPool[]): void {
      watched = new Map(all.map(each => [keyOf(each), watched.get(keyOf(each)) ?? { ...each, askAt: 0 }]))
      for (const each of watched.values()) if (guard.now() >= each.askAt) void ask(each)
    },
    isWriting(vm: VmInPool): boolean {
      const wroteAt = watched.get(keyOf(vm))?.wroteAt
      return wroteAt !== undefined && guard.now() - wroteAt < WORKS_FOR_MS
    },
  }
}
