import type { Entry } from './store.ts'

export interface Row {
  key: string
  value: string
  revision: number
  create_revision: number
}

interface Table {
  rows(prefix: string): Row[]
  row(key: string): Row | undefined
  /** The keys that have changed after a revision; undefined when the history does not go back that far. */
  changed(prefix: string, after: number): string[] | undefined
  revision(): number
}

/** Shorter lists are read again each time. */
export const LONG_LIST = 64
const UNUSED_MS = 15 * 60_000

/** Parsed on each access, so that readers share no objects, and one that knows the revision parses nothing. */
const lazyEntry = ({ key, value, revision, create_revision }: Row): Entry => ({
  key,
  get value() {
    return JSON.parse(value)
  },
  revision,
  createRevision: create_revision,
})

export const toEntry = (row: Row): Entry => ({
  key: row.key,
  value: JSON.parse(row.value),
  revision: row.revision,
  createRevision: row.create_revision,
})

/** The index of the first entry that does not come before `key`. */
function placeOf(entries: readonly Entry[], key: string): number {
  let [low, high] = [0, entries.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((entries[middle]?.key ?? '') < key) low = middle + 1
    else high = middle
  }
  return low
}

/**
 * Keeps long lists in memory, and brings them up to date from the history: many features list all VMs, and reading
 * thousands takes a tenth of a second. An entry stays the same object until its key changes.
 */
export function listings(table: Table) {
  const kept = new Map<string, { entries: Entry[]; revision: number; usedAt: number }>()

  const read = (prefix: string): Entry[] => {
    const known = kept.get(prefix)
    const changed = known && table.changed(prefix, known.revision)
    if (known === undefined || changed === undefined || changed.length > known.entries.length / 2) {
      const rows = table.rows(prefix)
      return rows.map(rows.length < LONG_LIST ? toEntry : lazyEntry)
    }
    const { entries } = known
    for (const key of changed) {
      const [at, row] = [placeOf(entries, key), table.row(key)]
      entries.splice(at, entries[at]?.key === key ? 1 : 0, ...(row === undefined ? [] : [lazyEntry(row)]))
    }
    return entries
  }

  return {
    of(prefix: string): Entry[] {
      const [entries, usedAt] = [read(prefix), performance.now()]
      for (const [other, each] of kept) if (other === prefix || usedAt - each.usedAt > UNUSED_MS) kept.delete(other)
      if (entries.length >= LONG_LIST) kept.set(prefix, { entries, revision: table.revision(), usedAt })
      return [...entries]
    },
    clear: () => kept.clear(),
  }
}
