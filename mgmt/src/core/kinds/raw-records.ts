import type { Change, Entry, Operation, Store } from '../store/store.ts'
import { ALL_RECORDS, NAMES, nameKey } from './keys.ts'
import { headerOf, pathOf, type RawRecord, scopeOf } from './scope.rules.ts'

/** The store as a whole, for moving records unchanged between the store of a host and that of a cluster. */

/** The parts of a key. Those of a name are the kind of its resource, and the name. */
function partsOf(key: string): Pick<RawRecord, 'kind' | 'id'> {
  const path = key.slice(key.startsWith(NAMES) ? NAMES.length : ALL_RECORDS.length)
  const end = path.indexOf('/')
  return { kind: path.slice(0, end), id: path.slice(end + 1) }
}

export const keyOfRecord = (record: Pick<RawRecord, 'kind' | 'id'>): string => ALL_RECORDS + pathOf(record)

/** Undefined for a name, which changes with its record. */
export const recordIn = ({ key, value }: Pick<Change, 'key' | 'value'>): Omit<RawRecord, 'isUnique'> | undefined =>
  key.startsWith(NAMES) ? undefined : { ...partsOf(key), value }

export const readAll = (store: Store) => store.list(ALL_RECORDS)

/** What the hosts of a cluster share. A standalone host stores it beside data that never leaves the host. */
export async function readShared(store: Store): Promise<{ entries: Entry[]; revision: number }> {
  const { entries, revision } = await readAll(store)
  return { entries: entries.filter(({ key }) => scopeOf({ ...partsOf(key), value: undefined }) !== 'host'), revision }
}

/** All changes from now on. Calls `started` before the first. */
export async function* watchAll(store: Store, signal: AbortSignal, started: () => void): AsyncIterable<Change> {
  const revision = await storeRevision(store)
  started()
  yield* store.watch(ALL_RECORDS, revision, signal)
}

export const storeRevision = async (store: Store): Promise<number> =>
  (await store.list(ALL_RECORDS, { limit: 0 })).revision

/** Rejects when the store cannot be read. */
export const checkStore = async (store: Store): Promise<void> => void (await store.get(ALL_RECORDS))

export function recordsIn(entries: readonly Entry[]): RawRecord[] {
  const named = new Set(
    entries.flatMap(({ key, value }) => (key.startsWith(NAMES) ? `${partsOf(key).kind}/${value}` : [])),
  )
  return entries.flatMap(entry => {
    const record = recordIn(entry)
    return record === undefined ? [] : [{ ...record, isUnique: named.has(pathOf(record)) }]
  })
}

/** Writes records with their names. */
export const putsOf = (records: readonly RawRecord[]): Operation[] =>
  records.flatMap(record => {
    const { kind, id, value, isUnique } = record
    const put: Operation = { op: 'put', key: keyOfRecord(record), value }
    if (!isUnique) return [put]
    const { name = id, projectId } = headerOf(value) ?? {}
    return [put, { op: 'put', key: nameKey(kind, name, projectId), value: id }]
  })

/** Deletes records with their names. Names come first: after an interruption, one without its record would not be found. */
export const deletesOf = (records: readonly RawRecord[]): Operation[] =>
  putsOf(records)
    .map(({ key }): Operation => ({ op: 'delete', key }))
    .reverse()
