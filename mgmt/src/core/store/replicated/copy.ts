import { openDatabase } from '../database.ts'
import { STATE_MIGRATIONS } from '../sqlite.migrations.ts'
import { statements } from '../sqlite.sql.ts'

/** The value of a key in etcd, with revisions as this store counts them; without a value when it was deleted. */
export interface Remote {
  key: string
  value: string | undefined
  revision: number
  createRevision: number
}

/** Where a copy comes from. */
export interface Origin {
  cluster: bigint
  /** The offset of etcd's revisions, so that they continue from those of the store that filled it. */
  offset: number
}

/** Prefix of the store's keys. Others belong to this engine, and only advance the revision. */
const isRecord = (key: string): boolean => key.startsWith('/')

/** This host's copy of a cluster's store: a SQLite file like that of a single host. */
export function openCopy(path: string, keepRevisions: number) {
  // It syncs to disk like the store of a single host: after a power failure, the host cleans up according to this copy,
  // possibly before etcd responds, and a stale copy would make a complete volume look incomplete.
  const db = openDatabase(path, STATE_MIGRATIONS)
  const sql = statements(db)
  const put = db.prepare<[string, string, number, number]>(
    `INSERT INTO kv (key, value, revision, create_revision) VALUES (?, ?, ?, ?) ON CONFLICT (key) DO UPDATE
     SET value = excluded.value, revision = excluded.revision, create_revision = excluded.create_revision, lease = NULL`,
  )
  const remove = db.prepare<[string]>('DELETE FROM kv WHERE key = ?')
  const record = db.prepare<[number, number, string, string | null]>(
    'INSERT INTO history (revision, ordinal, key, value) VALUES (?, ?, ?, ?)',
  )
  const forget = db.prepare<[number]>('DELETE FROM history WHERE revision <= ?')
  const clear = db.prepare('DELETE FROM kv')
  const noLeases = db.prepare('DELETE FROM lease')
  const getMeta = db.prepare<[string], bigint>('SELECT value FROM meta WHERE name = ?').pluck().safeIntegers()
  const setMeta = db.prepare<[string, number | bigint]>('INSERT OR REPLACE INTO meta (name, value) VALUES (?, ?)')

  return {
    ...sql,

    /** Undefined for an empty file, and for one written by a single host. */
    origin(): Origin | undefined {
      const [cluster, offset] = [getMeta.get('cluster'), getMeta.get('offset')]
      if (cluster === undefined || offset === undefined) return undefined
      return { cluster: BigInt.asUintN(64, cluster), offset: Number(offset) }
    },

    /** Applies changes in their order. Changes that were already applied are skipped. */
    apply: db.transaction((changes: readonly Remote[]) => {
      let now = sql.revision()
      let ordinal = 0
      for (const { key, value, revision, createRevision } of changes) {
        if (revision < now || (revision === now && ordinal === 0)) continue
        if (revision > now) ordinal = 0
        now = revision
        ordinal += 1
        if (!isRecord(key)) continue
        if (value === undefined) remove.run(key)
        else put.run(key, value, revision, createRevision)
        record.run(revision, ordinal, key, value ?? null)
      }
      setMeta.run('revision', now)
      const length = changes.reduce((sum, { value = '' }) => sum + value.length, 0)
      sql.trim(now, length, keepRevisions)
    }),

    /** Replaces everything by the content of etcd at a revision. Watchers have to list again. */
    replace: db.transaction((origin: Origin, entries: readonly Remote[], revision: number) => {
      clear.run()
      sql.forgetLists()
      noLeases.run()
      for (const { key, value, revision, createRevision } of entries)
        if (isRecord(key) && value !== undefined) put.run(key, value, revision, createRevision)
      forget.run(Number.MAX_SAFE_INTEGER)
      setMeta.run('revision', revision)
      setMeta.run('compacted', revision)
      setMeta.run('cluster', BigInt.asIntN(64, origin.cluster))
      setMeta.run('offset', origin.offset)
    }),

    close: () => void db.close(),
  }
}

export type Copy = ReturnType<typeof openCopy>
