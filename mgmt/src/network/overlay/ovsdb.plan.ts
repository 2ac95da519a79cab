/** Plans the changes that give an OVN database the desired rows. Pure. */

/** A reference to another wanted row, by its key. */
interface Reference {
  readonly ref: string
}
type Atom = string | number | boolean | Reference
/** In OVSDB's notation, an array is a set, and an object is a map. */
export type Column = Atom | readonly Atom[] | { readonly map: Readonly<Record<string, string | number>> }

export interface Row {
  readonly table: string
  /** Identifies it in its database. */
  readonly key: string
  readonly columns: Readonly<Record<string, Column>>
}

export type CurrentRow = Readonly<Record<string, unknown>>
/** The current rows of each table, with the columns `_uuid` and `external_ids`. */
export type CurrentRows = ReadonlyMap<string, readonly CurrentRow[]>

/** The column `external_ids` of our rows has their key under this name. */
const KEY = 'limiquantix'

const isReference = (atom: Atom): atom is Reference => typeof atom === 'object'

/** Equal for equal values, in whatever notation and order the server returns them. */
function canonical(value: unknown): string {
  const [type, items] = Array.isArray(value) ? value : []
  if ((type === 'set' || type === 'map') && Array.isArray(items))
    return JSON.stringify(items.map(item => JSON.stringify(item)).sort())
  return JSON.stringify([JSON.stringify(value)])
}

const keyOf = ({ external_ids: ids }: CurrentRow): string | undefined => {
  const pairs: unknown = Array.isArray(ids) ? ids[1] : undefined
  const found = Array.isArray(pairs) ? pairs.find(pair => Array.isArray(pair) && pair[0] === KEY) : undefined
  return Array.isArray(found) ? String(found[1]) : undefined
}

interface KnownRow {
  readonly table: string
  readonly uuid: string
  /** In OVSDB's notation. */
  readonly row: CurrentRow
  /** The columns that it was planned from, as JSON; undefined if it was read. */
  readonly source?: string
}
/** Our rows in a database, by table and key. */
export type KnownRows = ReadonlyMap<string, KnownRow>

/** Rows without a key of ours are left out, and so never touched. A duplicate gets a name that is never wanted. */
export function knownRowsOf(current: CurrentRows): KnownRows {
  const known = new Map<string, KnownRow>()
  for (const [table, rows] of current) {
    for (const row of rows) {
      const key = keyOf(row)
      if (key === undefined || !Array.isArray(row._uuid)) continue
      const [name, uuid] = [`${table} ${key}`, String(row._uuid[1])]
      known.set(known.has(name) ? uuid : name, { table, uuid, row })
    }
  }
  return known
}

/** The operations of one transaction, none when the database is as wanted, and its rows afterwards. */
export function planRows(known: KnownRows, wanted: readonly Row[], newUuid: () => string) {
  const rows = new Map(
    wanted.map(row => [row.key, { ...row, uuid: known.get(`${row.table} ${row.key}`)?.uuid ?? newUuid() }]),
  )
  const encodeAtom = (atom: Atom): unknown => (isReference(atom) ? ['uuid', rows.get(atom.ref)?.uuid] : atom)
  const encode = (column: Column): unknown => {
    if (Array.isArray(column)) return ['set', column.map(encodeAtom)]
    if (typeof column === 'object' && 'map' in column) return ['map', Object.entries(column.map)]
    return encodeAtom(column as Atom)
  }
  const at = ({ table, uuid }: KnownRow) => ({ table, where: [['_uuid', '==', ['uuid', uuid]]] })
  const operations: object[] = []
  const after = new Map<string, KnownRow>()
  for (const { table, key, columns, uuid } of rows.values()) {
    const [name, source] = [`${table} ${key}`, JSON.stringify(columns)]
    const now = known.get(name)
    if (now?.source === source) {
      after.set(name, now)
      continue
    }
    const all = { ...columns, external_ids: { map: { [KEY]: key } } }
    const row = Object.fromEntries(Object.entries(all).map(([column, value]) => [column, encode(value)]))
    after.set(name, { table, uuid, row, source })
    if (now === undefined) {
      operations.push({ op: 'insert', table, uuid, row })
      continue
    }
    const changed = Object.entries(row).filter(([column, value]) => canonical(now.row[column]) !== canonical(value))
    if (changed.length > 0) operations.push({ op: 'update', ...at(now), row: Object.fromEntries(changed) })
  }
  for (const [name, row] of known) if (!after.has(name)) operations.push({ op: 'delete', ...at(row) })
  return { operations, after }
}
