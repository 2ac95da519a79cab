import type { SqlDatabase } from './database.ts'
import type { Outcome } from './group-commit.ts'
import { listings, type Row, toEntry } from './listings.ts'
import type { Change, CommitResult, Condition, Entry, Operation } from './store.ts'

export interface CommitRequest {
  operations: readonly Operation[]
  conditions: readonly Condition[]
}

interface HistoryRow {
  revision: number
  ordinal: number
  key: string
  value: string | null
}

/** The end of the key range with this prefix: keys are printable ASCII, below 0x7f. */
const endOf = (prefix: string): string => `${prefix}\x7f`

/** The history keeps at least this many characters of values, and at most twice as many. */
const HISTORY_LENGTH = 16 * 1024 ** 2

/** The store's SQL statements; synchronous, without policy. */
export function statements(db: SqlDatabase) {
  const meta = db.prepare<[string], number>('SELECT value FROM meta WHERE name = ?').pluck()
  const setMeta = db.prepare<[number, string]>('UPDATE meta SET value = ? WHERE name = ?')
  const get = db.prepare<[string], Row>('SELECT key, value, revision, create_revision FROM kv WHERE key = ?')
  const list = db.prepare<[string, string, string, number], Row>(
    'SELECT key, value, revision, create_revision FROM kv WHERE key >= ? AND key < ? AND key > ? ORDER BY key LIMIT ?',
  )
  const put = db.prepare<[string, string, number, number, string | null]>(
    `INSERT INTO kv (key, value, revision, create_revision, lease) VALUES (?, ?, ?, ?, ?)
     ON CONFLICT (key) DO UPDATE SET value = excluded.value, revision = excluded.revision, lease = excluded.lease`,
  )
  const remove = db.prepare<[string]>('DELETE FROM kv WHERE key = ?')
  const record = db.prepare<[number, number, string, string | null]>(
    'INSERT INTO history (revision, ordinal, key, value) VALUES (?, ?, ?, ?)',
  )
  const history = db.prepare<[number, number, number, string, string, number], HistoryRow>(
    `SELECT revision, ordinal, key, value FROM history
     WHERE (revision, ordinal) > (?, ?) AND revision <= ? AND key >= ? AND key < ? ORDER BY revision, ordinal LIMIT ?`,
  )
  const changedKeys = db.prepare<[number], string>('SELECT key FROM history WHERE revision > ?').pluck()
  const changedIn = db
    .prepare<[number, string, string], string>(
      'SELECT DISTINCT key FROM history WHERE revision > ? AND key >= ? AND key < ?',
    )
    .pluck()
  const forget = db.prepare<[number]>('DELETE FROM history WHERE revision <= ?')
  const leases = db.prepare<[], { id: string; ttl: number }>('SELECT id, ttl_seconds AS ttl FROM lease')
  const addLease = db.prepare<[string, number]>('INSERT INTO lease (id, ttl_seconds) VALUES (?, ?)')
  const removeLease = db.prepare<[string]>('DELETE FROM lease WHERE id = ?')
  const leaseKeys = db.prepare<[string], string>('SELECT key FROM kv WHERE lease = ? ORDER BY key').pluck()

  const revision = () => meta.get('revision') ?? 0
  const compacted = () => meta.get('compacted') ?? 0

  const lists = listings({
    rows: prefix => list.all(prefix, endOf(prefix), '', -1),
    row: key => get.get(key),
    changed: (prefix, after) => (after < compacted() ? undefined : changedIn.all(after, prefix, endOf(prefix))),
    revision,
  })

  /** The revision at which the history was last shortened by its size, and what was added since. */
  let recent = { from: revision(), length: 0 }

  /** Shortens the history, after values of `length` were added up to revision `now`. In batches, so that few commits pay for it. */
  const trim = (now: number, length: number, keep: number) => {
    let until = now - compacted() >= keep * 1.25 ? now - keep : 0
    recent.length += length
    if (recent.length > HISTORY_LENGTH) {
      until = Math.max(until, Math.min(recent.from, now - 1))
      recent = { from: now, length: 0 }
    }
    if (until <= compacted()) return
    setMeta.run(until, 'compacted')
    forget.run(until)
  }

  const apply = (operations: readonly Operation[], conditions: readonly Condition[], keep: number) => {
    const current = revision()
    const conflicts = conditions
      .filter(({ key, revision }) => (get.get(key)?.revision ?? 0) !== revision)
      .map(({ key }) => key)
    if (conflicts.length > 0) return { ok: false as const, conflicts }
    const next = current + 1
    let [ordinal, length] = [0, 0]
    for (const operation of operations) {
      if (operation.op === 'put') {
        const value = JSON.stringify(operation.value)
        length += value.length
        put.run(operation.key, value, next, next, operation.lease ?? null)
        record.run(next, ordinal++, operation.key, value)
      } else if (remove.run(operation.key).changes > 0) record.run(next, ordinal++, operation.key, null)
    }
    if (ordinal === 0) return { ok: true as const, revision: current }
    setMeta.run(next, 'revision')
    trim(next, length, keep)
    return { ok: true as const, revision: next }
  }

  const commit = db.transaction(apply)

  return {
    revision,
    compacted,
    trim,
    /** After a change that is not in the history. */
    forgetLists: lists.clear,
    get: (key: string): Entry | undefined => {
      const row = get.get(key)
      return row === undefined ? undefined : toEntry(row)
    },
    list: db.transaction((prefix: string, after: string, limit: number) => ({
      entries:
        after === '' && limit < 0 ? lists.of(prefix) : list.all(prefix, endOf(prefix), after, limit).map(toEntry),
      revision: revision(),
    })),
    /** Several commits that are written to disk together. One that fails has no effect on the others. */
    commitAll: db.transaction((requests: readonly CommitRequest[], keep: number): Outcome<CommitResult>[] =>
      requests.map(({ operations, conditions }) => {
        try {
          return { result: commit(operations, conditions, keep) }
        } catch (error) {
          // A full disk ends the whole transaction.
          if (!db.inTransaction) throw error
          return { error }
        }
      }),
    ),
    /** Changes after a position, up to and including revision `until`. */
    changes: (after: { revision: number; ordinal: number }, until: number, prefix: string, limit: number) =>
      history.all(after.revision, after.ordinal, until, prefix, endOf(prefix), limit).map(row => {
        const change: Change =
          row.value === null
            ? { type: 'delete', key: row.key, revision: row.revision }
            : { type: 'put', key: row.key, value: JSON.parse(row.value), revision: row.revision }
        return { change, position: { revision: row.revision, ordinal: row.ordinal } }
      }),
    /** The keys that were changed after a revision. */
    changedKeys: (after: number) => changedKeys.all(after),
    /** Gives the next commit a revision above this one. The earlier history is deleted. */
    advance: db.transaction((to: number) => {
      if (to <= revision()) return
      setMeta.run(to, 'revision')
      setMeta.run(to, 'compacted')
      forget.run(to)
    }),
    scrubOnce(): void {
      if (meta.get('scrubbed') !== undefined) return
      setMeta.run(revision(), 'compacted')
      forget.run(revision())
      db.exec('VACUUM')
      db.pragma('wal_checkpoint(TRUNCATE)')
      db.exec("INSERT INTO meta (name, value) VALUES ('scrubbed', 1)")
    },
    leases: () => leases.all(),
    addLease: (id: string, ttlSeconds: number) => void addLease.run(id, ttlSeconds),
    /** Deletes a lease and the entries that belong to it. */
    endLease: db.transaction((id: string, keep: number) => {
      const keys = leaseKeys.all(id)
      const result = apply(
        keys.map(key => ({ op: 'delete' as const, key })),
        [],
        keep,
      )
      removeLease.run(id)
      return result
    }),
  }
}
