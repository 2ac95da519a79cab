import { isLater } from '../store/revisions.ts'
import type { Kind, StoredRecord } from './declarations.ts'
import type { KindStore, RecordKeeper } from './kind-store.ts'

/** The records of one kind of all hosts, in memory: for lists, and for finding the users of a resource. */
export interface CachedRecords<C> extends Pick<KindStore<C>, 'create' | 'update' | 'delete'> {
  /** Reads all records, and follows what other hosts change until `signal` is aborted; to be called first. */
  load(signal: AbortSignal): Promise<void>
  /** After a transaction, whose records would arrive a moment later. */
  refresh(id: string): Promise<void>
  find(id: string): StoredRecord<C> | undefined
  all(): Iterable<StoredRecord<C>>
  /** Increases with each change, for those who keep what they have computed from all records. */
  version(): number
}

/** Finds records by the ids that they refer to. Its `onKeep` and `onForget` are for `cachedRecords`. */
export function recordIndex<R extends { id: string }>(keysOf: (record: R) => readonly string[]) {
  const byKey = new Map<string, Map<string, R>>()
  const indexed = new Map<string, readonly string[]>()
  const remove = (id: string, kept: readonly string[]) => {
    for (const key of indexed.get(id) ?? []) {
      const records = byKey.get(key)
      if (!kept.includes(key) && records?.delete(id) && records.size === 0) byKey.delete(key)
    }
    indexed.delete(id)
  }
  return {
    of: (key: string): R[] => [...(byKey.get(key)?.values() ?? [])],
    onKeep(record: R): void {
      const keys = keysOf(record)
      remove(record.id, keys)
      indexed.set(record.id, keys)
      for (const key of keys) byKey.set(key, (byKey.get(key) ?? new Map()).set(record.id, record))
    },
    onForget: ({ id }: R): void => remove(id, []),
  }
}

/** `onKeep` and `onForget` let the caller keep an index of the records. */
export function cachedRecords<C>(
  { log, owns }: RecordKeeper,
  kind: Kind<C, 'owner'>,
  records: KindStore<C>,
  { onKeep, onForget }: { onKeep?(record: StoredRecord<C>): void; onForget?(record: StoredRecord<C>): void } = {},
): CachedRecords<C> {
  const cache = new Map<string, StoredRecord<C>>()
  let version = 0
  const keep = (record: StoredRecord<C>) => {
    // Concurrent writes may return in another order than they were committed.
    if (isLater(record.revision, cache.get(record.id)?.revision ?? 0)) {
      cache.set(record.id, record)
      version += 1
      onKeep?.(record)
    }
    return record
  }
  const forget = (id: string) => {
    const record = cache.get(id)
    if (record === undefined) return
    cache.delete(id)
    version += 1
    onForget?.(record)
  }
  const reread = async (id: string) => {
    try {
      const record = await records.get(id)
      if (record === undefined) forget(id)
      else keep(record)
    } catch (error) {
      const known = cache.get(id)
      const isOwn = known !== undefined && owns(known)
      log[isOwn ? 'error' : 'warn']({ err: error, kind: kind.name, id }, 'a changed record cannot be read')
    }
  }
  return {
    async load(signal) {
      for (const record of await records.list()) keep(record)
      const note = (id: string, revision: number | undefined) => {
        if (revision === undefined) forget(id)
        // At first, all are as they were just read.
        else if (cache.get(id)?.revision !== revision) void reread(id)
      }
      await records.follow(note, { signal, log })
    },
    refresh: reread,
    find: id => cache.get(id),
    all: () => cache.values(),
    version: () => version,
    create: async (...record) => keep(await records.create(...record)),
    update: async (...change) => keep(await records.update(...change)),
    async delete(id, ...more) {
      await records.delete(id, ...more)
      forget(id)
    },
  }
}
