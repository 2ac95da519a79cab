/** Plans the changes that give an OVN database the desired rows. Pure. */

/** A reference to another wanted row, by its key. */
interface Reference {
  readonly ref: string
}
type Atom = string | number | boolean | Reference
/** In OVSDB's notation, an array is a set, and an object is a map. */
export type Column = Atom | readonly Atom[] | { readonly map: Readonly<Record<string, string>> }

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

/** The operations of one transaction; none when the database is as wanted. Rows without a key of ours are not touched. */
export function planRows(current: CurrentRows, wanted: readonly Row[]): object[] {
  const known = new Map<string, CurrentRow>()
  const surplus: object[] = []
  const keys = new Set(wanted.map(({ table, key }) => `${table} ${key}`))
  for (const [table, rows] of current) {
    for (const row of rows) {
      const key = keyOf(row)
      if (key === undefined) continue
      const name = `${table} ${key}`
      if (keys.has(name) && !known.has(name)) known.set(name, row)
      else surplus.push({ op: 'delete', table, where: [['_uuid', '==', row._uuid]] })
    }
  }
  const ids = new Map(
    wanted.map(({ table, key }, index) => [key, known.get(`${table} ${key}`)?._uuid ?? ['named-uuid', `row${index}`]]),
  )
  const encodeAtom = (atom: Atom): unknown => (isReference(atom) ? ids.get(atom.ref) : atom)
  const encode = (column: Column): unknown => {
    if (Array.isArray(column)) return ['set', column.map(encodeAtom)]
    if (typeof column === 'object' && 'map' in column) return ['map', Object.entries(column.map)]
    return encodeAtom(column as Atom)
  }
  const changes = wanted.flatMap(({ table, key, columns }, index): object[] => {
    const all = { ...columns, external_ids: { map: { [KEY]: key } } }
    const row = Object.fromEntries(Object.entries(all).map(([name, column]) => [name, encode(column)]))
    const now = known.get(`${table} ${key}`)
    if (now === undefined) return [{ op: 'insert', table, 'uuid-name': `row${index}`, row }]
    const changed = Object.entries(row).filter(([name, value]) => canonical(now[name]) !== canonical(value))
    if (changed.length === 0) return []
    return [{ op: 'update', table, where: [['_uuid', '==', now._uuid]], row: Object.fromEntries(changed) }]
  })
  return [...changes, ...surplus]
}
