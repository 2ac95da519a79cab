import type { IncomingVm, PlacementPort } from '../../../cluster/placement/placement.port.ts'
import type { Reservation } from '../../../cluster/placement/reservation.kind.ts'
import { isValid, toIncoming } from '../../../cluster/placement/reservation.rules.ts'
import { ApiError } from '../../../core/api/errors.ts'
import type { Core } from '../../../core/api/ports.ts'
import { newId } from '../../../core/lib/id.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { blocked, type Limit } from './queue.rules.ts'
import { queueStore } from './queue.store.ts'
import { migrationSettings } from './settings.ts'

/** While migrations wait, other hosts may free a slot or fail, and the limits may change. */
const POLL_MS = 1_000
/** The target host's list of VMs reaches this host a moment after a migration has ended. */
const LISTED_MS = 5_000

export interface Admission {
  signal: AbortSignal
  /** Begins whatever the limits are. */
  isUrgent?: boolean | undefined
  /** Throws when the target host is no longer suitable. Called before the migration is queued, and before it begins. */
  check(): Promise<unknown>
  onQueued(limit: Limit, value: number): void
}

/** The place of one migration in the queue. */
export interface Ticket {
  /** Resolves when the migration may begin. */
  admitted(admission: Admission): Promise<void>
  /** Frees the slot and the reserved capacity. Never rejects. */
  release(hasArrived?: boolean): Promise<void>
}

/** Limits the concurrent migrations of each host, and reserves capacity for them on their target hosts. */
export interface MigrationQueue {
  /** The VM counts in `incoming` at once, and on other hosts from `admitted` on. */
  enter(migration: Omit<Reservation, 'version' | 'position' | 'isQueued'>): Ticket
  /** The VMs that this host is sending, and those that it has just sent and that are still there. */
  incoming(hostOf: (vmId: string) => string | undefined): IncomingVm[]
  /** Deletes the reservations that an earlier service has left. */
  start(): void
}

interface Entry {
  readonly id: string
  reservation: Reservation
  /** `unknown`: a commit was attempted. */
  stored: 'no' | 'unknown' | 'yes'
  waiter?: (Admission & { resolve(): void; reject(error: unknown): void }) | undefined
}

export function createMigrationQueue(
  core: Pick<Core, 'store' | 'workers' | 'log' | 'owns'>,
  placement: Pick<PlacementPort, 'hostStatuses'>,
): MigrationQueue {
  const store = queueStore(core.store)
  const settings = migrationSettings(core)
  /** For this host's migrations these decide, not their records. */
  const entries = new Map<string, Entry>()
  const arrived = new Set<Reservation>()
  const inTurn = inTurns()
  /** The reservations of finished migrations. A commit of unknown outcome may not be in this host's copy yet. */
  const finished = new Set<string>()

  const waiting = () => [...entries.values()].filter(({ waiter }) => waiter !== undefined)
  const endWait = (entry: Entry, outcome?: { error: unknown }) => {
    if (outcome === undefined) entry.waiter?.resolve()
    else entry.waiter?.reject(outcome.error)
    entry.waiter = undefined
  }

  /** Admits or queues one migration. False when all have to wait. */
  const advance = async (): Promise<boolean> => {
    const [hosts, { settings: limits }] = [await placement.hostStatuses(), await settings.get()]
    const { revision, reservations } = await store.read()
    const others = reservations.flatMap(({ value }) => (!core.owns(value) && isValid(value, hosts) ? [value] : []))
    const limitOf = blocked([...others, ...[...entries.values()].map(({ reservation }) => reservation)], limits)
    const mayBegin = ({ reservation, waiter }: Entry) => waiter?.isUrgent === true || !limitOf.has(reservation)
    const entry = waiting().find(mayBegin) ?? waiting().find(({ stored }) => stored !== 'yes')
    if (entry?.waiter === undefined) return false
    const { id, reservation, waiter } = entry
    const limit = mayBegin(entry) ? undefined : limitOf.get(reservation)
    const isNew = entry.stored !== 'yes'
    const next: Reservation = {
      ...reservation,
      version: hosts.find(host => host.id === reservation.hostId)?.state.version ?? '',
      position: isNew ? revision : reservation.position,
      isQueued: limit !== undefined,
    }
    try {
      await waiter.check()
      if (entry.waiter === undefined) return true
      if (isNew) entry.stored = 'unknown'
      if (!(await store.put(id, next, revision))) return true
    } catch (error) {
      // A short loss of quorum must not empty the queue.
      if (!isNew && error instanceof ApiError && error.code === 'unavailable') return false
      endWait(entry, { error })
      return true
    }
    entry.reservation = next
    entry.stored = 'yes'
    if (limit === undefined) endWait(entry)
    else waiter.onQueued(limit, limits[limit])
    return true
  }

  const server = core.workers.add('migration-queue', {
    title: 'Admitting queued migrations',
    when: () => waiting().length > 0,
    async run({ again }) {
      try {
        again((await inTurn(advance)) ? 0 : POLL_MS)
      } catch (error) {
        for (const entry of waiting()) endWait(entry, { error })
      }
    },
  })

  const cleaner = core.workers.add('migration-reservations', {
    title: 'Deleting the reservations of finished migrations',
    run: () =>
      inTurn(async () => {
        const left = (await store.read()).reservations.filter(({ id, value }) => core.owns(value) && !entries.has(id))
        for (const id of new Set([...finished, ...left.map(each => each.id)])) {
          await store.delete(id)
          finished.delete(id)
        }
      }),
  })

  return {
    incoming: hostOf =>
      [
        ...[...arrived].filter(({ vmId, targetId }) => hostOf(vmId) === targetId),
        ...[...entries.values()].map(({ reservation }) => reservation),
      ].map(toIncoming),

    enter(migration) {
      const reservation = { ...migration, version: '', position: Number.MAX_SAFE_INTEGER, isQueued: true }
      const entry: Entry = { id: newId(), reservation, stored: 'no' }
      entries.set(entry.id, entry)
      return {
        async admitted(admission) {
          const { signal } = admission
          signal.throwIfAborted()
          const { promise, resolve, reject } = Promise.withResolvers<void>()
          entry.waiter = { ...admission, resolve, reject }
          signal.addEventListener('abort', () => endWait(entry, { error: signal.reason }), { once: true })
          server.wake()
          await promise
        },
        async release(hasArrived = false) {
          entries.delete(entry.id)
          if (hasArrived) {
            arrived.add(reservation)
            setTimeout(() => arrived.delete(reservation), LISTED_MS).unref()
          }
          if (entry.stored !== 'no') {
            finished.add(entry.id)
            await cleaner.run().catch(() => {})
          }
          server.wake()
        },
      }
    },

    start: cleaner.wake,
  }
}
