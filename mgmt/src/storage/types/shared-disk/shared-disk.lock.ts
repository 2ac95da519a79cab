import { z } from 'zod'
import { defineRecord } from '../../../core/kinds/declarations.ts'
import { openRecords } from '../../../core/kinds/record-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import type { Store } from '../../../core/store/store.ts'
import { StorageNotReady } from '../../not-ready.rules.ts'

export const WAIT_MS = 60_000
const POLL_MS = 200
/** The holder starts no command later than this after it has asked for the lock. */
const START_MS = 3 * 60_000
/**
 * A fenced host may still run. Its last command is killed within 75 s, and multipath fails the last write of that within
 * 135 s more. The rest is a margin for the error handling of SCSI.
 */
export const VOID_AFTER_MS = 10 * 60_000

const lockRecord = defineRecord({
  key: 'settings/shared-disk-lock-',
  schema: z.strictObject({ hostId: z.string(), at: z.string().optional() }),
  scope: { follows: 'pools' },
  identity: ({ hostId, at }) => `${hostId} ${at}`,
})

interface Held {
  revision: number
  by: string
  /** When this host first saw it: clocks of two hosts are never compared. */
  since: number
}

export interface LockOptions {
  store: Store
  hostId: string
  poolId: string
  /** Whether a host may still be writing; hosts that were removed from the cluster are not. */
  isMember(hostId: string): Promise<boolean>
  /** Whether high availability has fenced a host, and its version keeps to the deadline of `hold`. */
  isFenced(hostId: string): Promise<boolean>
  nameOf(hostId: string): string
  /** Whether a change by this host may still reach the disk. */
  isAtWork(): Promise<boolean>
  waitMs?: number
  now?: () => number
}

export interface GroupLock {
  /**
   * Runs `work` while no other host changes the volume group. It must start no change after `deadline`. Throws
   * `unavailable` when another host does not finish.
   */
  hold<T>(work: (deadline: number) => Promise<T>): Promise<T>
  /** Whether `hold` would wait for another host. Needs quorum, and brings this host's copy of the store up to date. */
  isHeldElsewhere(): Promise<boolean>
  /** Releases the lock if this host left it behind. */
  tidy(): Promise<void>
}

/**
 * One host at a time changes a volume group. The lock is a record in the cluster store. A host that was partitioned in
 * the middle of a change may still complete it, so only that host releases the lock. It becomes void when the host is
 * removed from the cluster, or is fenced and can have no write outstanding.
 */
export function groupLock(options: LockOptions): GroupLock {
  const {
    store,
    hostId,
    poolId,
    isMember,
    isFenced,
    nameOf,
    isAtWork,
    waitMs = WAIT_MS,
    now = () => performance.now(),
  } = options
  const locks = openRecords(store, lockRecord)
  let seen: Held | undefined
  const held = async () => {
    const entry = await locks.get(poolId)
    if (entry?.revision !== seen?.revision)
      seen = entry && { revision: entry.revision, by: entry.value.hostId, since: now() }
    return seen
  }
  /** Serialised on this host, so an existing lock of its own is stale: left by an earlier run, or by a failure. */
  const inTurn = inTurns()
  const isVoid = async ({ by, since }: Held) => {
    if (by === hostId) return !(await isAtWork())
    return !(await isMember(by)) || (now() - since >= VOID_AFTER_MS && (await isFenced(by)))
  }
  /** Waiting for it would only delay the error, and the changes behind this one. */
  const isAbandoned = async ({ by, since }: Held) => now() - since > waitMs && (await isFenced(by))
  const whyHeld = async (by: string) => {
    if (by === hostId) return 'An earlier operation on this disk has not finished. Check the storage system.'
    const advice = (await isFenced(by))
      ? `That host was fenced, so the lock expires within ${VOID_AFTER_MS / 60_000} minutes.`
      : 'If that host is lost, remove it from the cluster.'
    return `"${nameOf(by)}" holds the lock on this disk. ${advice}`
  }

  const take = async (): Promise<{ revision: number; deadline: number }> => {
    let holder = ''
    const attempt = async () => {
      const existing = await held()
      holder = existing?.by ?? ''
      if (existing !== undefined && !(await isVoid(existing))) {
        if (await isAbandoned(existing)) throw new StorageNotReady('unavailable', await whyHeld(holder))
        return undefined
      }
      const deadline = now() + START_MS
      const revision = await locks.put(poolId, { hostId, at: new Date().toISOString() }, existing?.revision ?? 0)
      return revision === undefined ? undefined : { revision, deadline }
    }
    const taken = await pollUntil(attempt, { everyMs: POLL_MS, forMs: waitMs })
    if (taken === undefined) throw new StorageNotReady('unavailable', await whyHeld(holder))
    return taken
  }
  const release = async (revision: number) => {
    if (!(await isAtWork())) await locks.delete(poolId, revision)
  }

  return {
    hold: work =>
      inTurn(async () => {
        const { revision, deadline } = await take()
        try {
          return await work(deadline)
        } finally {
          // If the cluster does not respond, the lock remains, and is released later.
          await release(revision).catch(() => {})
        }
      }),
    async isHeldElsewhere() {
      // Whether the condition holds does not matter: it makes etcd consult the quorum.
      await transact(store, [locks.unchanged(poolId, 0)])
      const existing = await held()
      return existing !== undefined && existing.by !== hostId && !(await isVoid(existing))
    },
    tidy: () =>
      inTurn(async () => {
        const existing = await held()
        if (existing?.by === hostId) await release(existing.revision)
      }),
  }
}
