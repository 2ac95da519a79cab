import type { Logger } from 'pino'
import { parseStored, tryParseStored } from '../lib/parse-stored.ts'
import { follow } from '../store/follow.ts'
import type { Condition, Entry, Store } from '../store/store.ts'
import type { RecordType } from './declarations.ts'
import { entriesOf, idOf, isKeyOf, keyOf, parsedEntries } from './keys.ts'
import { type Step, transact } from './transaction.ts'
import { withUnknownFields } from './unknown-fields.ts'

export interface Revised<V> {
  readonly id: string
  readonly value: V
  readonly revision: number
}

export interface FollowOptions {
  signal: AbortSignal
  log: Pick<Logger, 'error' | 'warn'>
}

/**
 * The records of one type. Reads omit the fields that this version does not know, and writes preserve them. `ifRevision`
 * is the revision that the record must have, 0 for none.
 */
export interface Records<V> {
  /** Throws for a record that this version cannot read. */
  get(id: string): Promise<Revised<V> | undefined>
  has(id: string): Promise<boolean>
  ids(idPrefix?: string): Promise<string[]>
  /** In the order of their ids. Readers may share them, so they must not be changed. Throws when one cannot be read. */
  list(idPrefix?: string): Promise<Revised<V>[]>
  /** The same without those that only a newer version can read. */
  listReadable(idPrefix?: string): Promise<Revised<V>[]>
  /** Resolves with the new revision; undefined when the record is not at `ifRevision`. */
  put(id: string, value: V, ifRevision?: number): Promise<number | undefined>
  /** Repeats `change` until it is based on the current record. Returning undefined leaves the record as it is. */
  change(id: string, change: (current: Revised<V> | undefined) => V | undefined): Promise<void>
  /** False when the record is not at `ifRevision`. */
  delete(id: string, ifRevision?: number): Promise<boolean>
  /**
   * Reports every record, and again whenever any host changes one; undefined for one that is deleted or unreadable.
   * Resolves when all were reported once.
   */
  follow(tell: (id: string, record: Revised<V> | undefined) => void, options: FollowOptions): Promise<void>
  /** The same operations as steps of `transact`. */
  putting(id: string, value: V, ifRevision?: number): Step
  deleting(id: string, ifRevision?: number): Step
  unchanged(id: string, revision: number): Step
  /** The condition of `unchanged`, to pass to another feature. */
  condition(id: string, revision: number): Condition
}

/** `store` is `core.hostStore` for the scope `host`, otherwise `core.store`. */
export function openRecords<V>(store: Store, type: RecordType<V>): Records<V> {
  const { schema } = type
  const toRecord = ({ key, value, revision }: Omit<Entry, 'createRevision'>): Revised<V> => ({
    id: idOf(type, key),
    value: parseStored(schema, value),
    revision,
  })
  const listed = parsedEntries<Revised<V>>(type)
  const fromList = (entry: Entry) => {
    const record = listed.get(entry) ?? toRecord(entry)
    listed.set(entry, record)
    return record
  }
  const conditionsOf = (id: string, revision: number | undefined) =>
    revision === undefined ? [] : [{ key: keyOf(type, id), revision }]

  const isSuccessor = (stored: unknown, next: V): boolean => {
    const before = type.identity && tryParseStored(schema, stored)
    return before !== undefined && type.identity?.(before) !== type.identity?.(next)
  }
  const putting: Records<V>['putting'] = (id, next, ifRevision) => async () => {
    const key = keyOf(type, id)
    const entry = await store.get(key)
    const value = withUnknownFields(schema, isSuccessor(entry?.value, next) ? undefined : entry?.value, next)
    return {
      operations: [{ op: 'put', key, value }],
      conditions: conditionsOf(id, ifRevision),
      reads: ifRevision === undefined && !type.hasOneWriter ? [{ key, revision: entry?.revision ?? 0 }] : [],
    }
  }
  const deleting: Records<V>['deleting'] = (id, ifRevision) => () => ({
    operations: [{ op: 'delete', key: keyOf(type, id) }],
    conditions: conditionsOf(id, ifRevision),
  })

  const get = async (id: string) => {
    const entry = await store.get(keyOf(type, id))
    return entry && toRecord(entry)
  }

  return {
    get,
    has: async id => (await store.get(keyOf(type, id))) !== undefined,
    ids: async idPrefix => (await entriesOf(store, type, idPrefix)).map(({ key }) => idOf(type, key)),
    list: async idPrefix => (await entriesOf(store, type, idPrefix)).map(fromList),
    listReadable: async idPrefix =>
      (await entriesOf(store, type, idPrefix)).flatMap(entry => {
        try {
          return [fromList(entry)]
        } catch {
          return []
        }
      }),
    put: (id, value, ifRevision) => transact(store, [putting(id, value, ifRevision)]),
    async change(id, change) {
      for (;;) {
        const current = await get(id)
        const next = change(current)
        if (next === undefined || (await transact(store, [putting(id, next, current?.revision ?? 0)])) !== undefined)
          return
      }
    },
    delete: async (id, ifRevision) => (await transact(store, [deleting(id, ifRevision)])) !== undefined,
    async follow(tell, options) {
      const note = (key: string, value: unknown, revision = 0) => {
        if (!isKeyOf(type, key)) return
        let record: Revised<V> | undefined
        try {
          record = value === undefined ? undefined : toRecord({ key, value, revision })
        } catch (error) {
          options.log.warn({ err: error, key }, 'a record cannot be read, and is ignored')
        }
        tell(idOf(type, key), record)
      }
      await follow(store, keyOf(type), note, options)
    },
    putting,
    deleting,
    condition: (id, revision) => ({ key: keyOf(type, id), revision }),
    unchanged: (id, revision) => () => ({ conditions: conditionsOf(id, revision) }),
  }
}

/** A record that exists at most once. The methods are those of `Records`. */
export interface Singleton<V> {
  get(): Promise<Revised<V> | undefined>
  put(value: V, ifRevision?: number): Promise<number | undefined>
  change(change: (current: Revised<V> | undefined) => V | undefined): Promise<void>
  delete(ifRevision?: number): Promise<boolean>
  follow(tell: (record: Revised<V> | undefined) => void, options: FollowOptions): Promise<void>
  putting(value: V, ifRevision?: number): Step
}

export function openSingleton<V>(store: Store, type: RecordType<V>): Singleton<V> {
  const records = openRecords(store, type)
  return {
    get: () => records.get(''),
    put: (value, ifRevision) => records.put('', value, ifRevision),
    change: change => records.change('', change),
    delete: ifRevision => records.delete('', ifRevision),
    follow: (tell, options) => records.follow((_id, record) => tell(record), options),
    putting: (value, ifRevision) => records.putting('', value, ifRevision),
  }
}
