import type { ReactNode } from 'react'
import { matcher } from '../search/match.ts'
import { commonWords } from '../search/words.ts'

const MIN_REM = { sm: 32, md: 40, lg: 48, xl: 60, '2xl': 74, '3xl': 84, '4xl': 96 } as const

/** Column and direction of sorting. */
export type Sort = { id: string; desc: boolean }

/** Definition of a column. */
export type Column<Row> = {
  id: string
  header: string
  /** Value for sorting and, unless `search` is false, for the filter. */
  value?: (row: Row) => string | number | null | undefined
  /** Content of the cell; the value by default. */
  cell?: (row: Row) => ReactNode
  /** CSS width; other columns share the remaining space. */
  width?: string
  align?: 'left' | 'right'
  /** Omitted when the table is narrower than 32, 40, 48, 60, 74, 84 or 96 rem, or when it would crowd out the names. */
  from?: keyof typeof MIN_REM
  /** Hidden until the user chooses it. */
  optional?: boolean
  /**
   * The content is never wider than the column, or truncates itself. Other cells are clipped, which takes a fifth
   * of the time of scrolling. Right-aligned columns, which contain numbers and buttons, always fit.
   */
  fits?: boolean
  /** False excludes the value from the filter. */
  search?: boolean
  /** Of the value, for the heading in a CSV file. */
  unit?: string
  /** What a CSV file gets, if the value is only fit for sorting. */
  exported?: (row: Row) => string | number | null | undefined
}

/** The columns that the user has shown or hidden, by id. */
export type ColumnChoice = Readonly<Record<string, boolean>>

/** What the columns without a width keep, such as the name, before any column with `from` is shown. */
const FLEXIBLE_REM = 11
const remOf = ({ width }: Pick<Column<never>, 'width'>) => Number(/([\d.]+)rem/.exec(width ?? '')?.[1] ?? FLEXIBLE_REM)

/** The columns that are chosen, or fit into a table; its width differs from the window's. */
export function columnsFor<Row>(
  columns: readonly Column<Row>[],
  rem: number,
  choice: ColumnChoice = {},
): readonly Column<Row>[] {
  const shown = new Set(
    columns.filter(
      ({ id, from, optional }) => choice[id] ?? (!optional && (from === undefined || rem >= MIN_REM[from])),
    ),
  )
  const fromOf = ({ from }: Column<Row>) => (from === undefined ? 0 : MIN_REM[from])
  const leastImportantFirst = [...shown]
    .filter(({ id, from }) => from !== undefined && !choice[id])
    .sort((a, b) => fromOf(a) - fromOf(b))
    .reverse()
  // A table with chosen columns scrolls sideways instead.
  const isScrolling = [...shown].some(({ id }) => choice[id])
  for (const column of isScrolling ? [] : leastImportantFirst)
    if ([...shown].reduce((sum, each) => sum + remOf(each), 0) > rem) shown.delete(column)
  return [...shown]
}

/** The width below which a table scrolls sideways, so that chosen columns do not crowd out the names. */
export const minWidthOf = (columns: readonly Pick<Column<never>, 'width'>[]): string =>
  `calc(${columns.map(({ width }) => width ?? '13rem').join(' + ')})`

/** The widths as tracks of a CSS grid. */
export const tracksOf = (columns: readonly Pick<Column<never>, 'width'>[]): string =>
  columns.map(({ width }) => width ?? 'minmax(0, 1fr)').join(' ')

/** Natural order for text (`vm2` before `vm10`), numeric for numbers; unknown values last. */
const collator = new Intl.Collator('en', { numeric: true, sensitivity: 'base' })

/** Compares two values, ascending. */
export function compareValues(a: string | number | null | undefined, b: string | number | null | undefined): number {
  if (a === b) return 0
  if (a === null || a === undefined) return 1
  if (b === null || b === undefined) return -1
  if (typeof a === 'number' && typeof b === 'number') return a - b
  return collator.compare(String(a), String(b))
}

/** Returns the searchable text of a row. Cached per row, because every keystroke needs all of them. */
export function searchText<Row extends object>(
  columns: readonly Column<Row>[],
  words?: (row: Row) => string,
): (row: Row) => string {
  const values = columns.flatMap(column => (column.value && column.search !== false ? [column.value] : []))
  const known = new WeakMap<Row, string>()
  return row => {
    const cached = known.get(row)
    if (cached !== undefined) return cached
    const text = [...values, commonWords, words]
      .map(value => value?.(row) ?? '')
      .join('\n')
      .toLowerCase()
    known.set(row, text)
    return text
  }
}

/** Rows that contain all words of `query`, in any order and case. */
export function filterRows<Row>(rows: readonly Row[], textOf: (row: Row) => string, query: string): readonly Row[] {
  if (query.trim() === '') return rows
  const matches = matcher(query)
  return rows.filter(row => matches(textOf(row), (row as { id?: string }).id))
}

/** Rows sorted by one column; unchanged when the column does not exist. Unknown values stay last. */
export function sortRows<Row>(
  rows: readonly Row[],
  columns: readonly Column<Row>[],
  sort: Sort | undefined,
): readonly Row[] {
  const value = columns.find(column => column.id === sort?.id)?.value
  if (!value || !sort) return rows
  const keyed = rows.map(row => ({ row, key: value(row) }))
  const sign = sort.desc ? -1 : 1
  keyed.sort((a, b) => {
    const unknown = Number(a.key === null || a.key === undefined) - Number(b.key === null || b.key === undefined)
    return unknown || sign * compareValues(a.key, b.key)
  })
  return keyed.map(({ row }) => row)
}
