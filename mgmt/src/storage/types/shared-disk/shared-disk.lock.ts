import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { ApiError } from '../../../core/api/errors.ts'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import type { Store } from '../../../core/store/store.ts'

const WAIT_MS = 60_000
const POLL_MS = 200

const lockRecord = defineRecord({
  key: 'settings/shared-disk-lock-',
  schema: z.strictObject({ hostId: z.string(), at: z.string().optional() }),
  scope: { follows: 'pools' },
  identity: ({ hostId, at }) => `${hostId} ${at}`,
})

export interface LockOptions {
  store: Store
  hostId: string
  poolId: string
  /** Whether a host may still be writing; hosts that were removed from the cluster are not. */
  isMember(hostId: string): Promise<boolean>
  nameOf(hostId: string): string
  /** Whether a change by this host may still reach the disk. */
  isAtWork(): Promise<boolean>
  waitMs?: number
}

export interface GroupLock {
  /** Runs `work` while no other host changes the volume group. Throws `unavailable` when one does not finish. */
  hold<T>(work: () => Promise<T>): Promise<T>
  /** Releases the lock if this host left it behind. */
  tidy(): Promise<void>
}

/**
 * One host at a time changes a volume group. The lock is a record in the cluster store, and never expires: a host that
 * was partitioned in the middle of a change may still complete it. Only that host releases it; it becomes void when the
 * host is removed from the cluster.
 */
export function groupLock(options: LockOptions): GroupLock {
  const { store, hostId, poolId, isMember, nameOf, isAtWork, waitMs = WAIT_MS } = options
  const locks = openRecords(store, lockRecord)
  const held = async () => {
    const entry = await locks.get(poolId)
    return entry && { revision: entry.revision, by: entry.value.hostId }
  }
  /** Serialised on this host, so an existing lock of its own is stale: left by an earlier run, or by a failure. */
  let last: Promise<unknown> = Promise.resolve()
  const inTurn = <T>(work: () => Promise<T>): Promise<T> => {
    const next = last.then(work)
    last = next.catch(() => {})
    return next
  }
  const isVoid = async (by: string) => (by === hostId ? !(await isAtWork()) : !(await isMember(by)))

  /** Returns the revision of the lock. */
  const take = async (): Promise<number> => {
    for (const end = performance.now() + waitMs; ; await delay(POLL_MS)) {
      const existing = await held()
      if (existing === undefined || (await isVoid(existing.by))) {
        const revision = await locks.put(poolId, { hostId, at: new Date().toISOString() }, existing?.revision ?? 0)
        if (revision !== undefined) return revision
      }
      if (performance.now() > end)
        throw new ApiError(
          'unavailable',
          existing?.by === hostId
            ? 'An earlier operation on this disk has not finished. Check the storage system.'
            : `"${nameOf(existing?.by ?? '')}" holds the lock on this disk. If that host is lost, remove it from the cluster.`,
        )
    }
  }
  const release = async (revision: number) => {
    if (!(await isAtWork())) await locks.delete(poolId, revision)
  }

  return {
    hold: work =>
      inTurn(async () => {
        const revision = await take()
        try {
          return await work()
        } finally {
          // If the cluster does not respond, the lock remains, and is released later.
          await release(revision).catch(() => {})
        }
      }),
    tidy: () =>
      inTurn(async () => {
        const existing = await held()
        if (existing?.by === hostId) await release(existing.revision)
      }),
  }
}
