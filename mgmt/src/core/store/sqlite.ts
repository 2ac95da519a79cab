import { newId } from '../lib/id.ts'
import { openDatabase } from './database.ts'
import { grouped } from './group-commit.ts'
import { history } from './history.ts'
import { leaseTimers } from './leases.ts'
import { checkOperations } from './operations.ts'
import { STATE_MIGRATIONS } from './sqlite.migrations.ts'
import { type CommitRequest, statements } from './sqlite.sql.ts'
import type { CommitResult, Store } from './store.ts'

export interface SqliteStore extends Store {
  /** Makes all later revisions higher than this one, when the store takes over from another (`revisions.ts`). */
  advance(revision: number): void
  /** Removes earlier values from the history, free pages and the log, when the file's secrets were first encrypted. */
  scrubOnce(): void
}

export interface SqliteStoreOptions {
  /** Minimum number of revisions that `watch` can go back, unless their values are large. */
  keepRevisions?: number
}

/** The store of a single host in one SQLite file. Commits are durable when they return. */
export function openSqliteStore(path: string, { keepRevisions = 10_000 }: SqliteStoreOptions = {}): SqliteStore {
  const db = openDatabase(path, STATE_MIGRATIONS)
  const sql = statements(db)
  const closed = new AbortController()
  const { watch, advance } = history(sql, closed.signal)

  const commits = grouped<CommitRequest, CommitResult>(requests => {
    const outcomes = sql.commitAll.immediate(requests, keepRevisions)
    advance()
    return outcomes
  })

  const endLease = (lease: string) => {
    // A commit that waits may use it.
    commits.flush()
    sql.endLease.immediate(lease, keepRevisions)
    advance()
  }
  const timers = leaseTimers(endLease)
  // After a restart every lease gets its full time again, because its holder may have been unable to renew it.
  for (const { id, ttl } of sql.leases()) timers.arm(id, ttl)

  return {
    async get(key) {
      return sql.get(key)
    },

    async list(prefix, { after = '', limit = -1 } = {}) {
      return sql.list(prefix, after, limit)
    },

    async commit(operations, conditions = []) {
      checkOperations(operations)
      for (const operation of operations) {
        const lease = operation.op === 'put' ? operation.lease : undefined
        if (lease !== undefined && !timers.has(lease)) throw new Error(`there is no lease ${lease}`)
      }
      return await commits.add({ operations, conditions })
    },

    watch,
    scrubOnce: sql.scrubOnce,

    advance(revision) {
      commits.flush()
      sql.advance.immediate(revision)
      advance()
    },

    async grantLease(ttlSeconds) {
      if (!(ttlSeconds > 0)) throw new RangeError('a lease needs a time to live')
      const id = newId()
      sql.addLease(id, ttlSeconds)
      timers.arm(id, ttlSeconds)
      return { id, ttlSeconds }
    },

    async keepAlive(lease) {
      if (!timers.renew(lease)) throw new Error(`there is no lease ${lease}`)
    },

    async revokeLease(lease) {
      timers.drop(lease)
      endLease(lease)
    },

    async close() {
      if (closed.signal.aborted) return
      commits.flush()
      closed.abort()
      timers.close()
      db.close()
    },
  }
}
