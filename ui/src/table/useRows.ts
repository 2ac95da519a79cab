import { useDeferredValue, useMemo } from 'react'
import { type Column, filterRows, type Sort, searchText, sortRows } from './columns.ts'

type Options<T extends object> = {
  columns: readonly Column<T>[]
  rows: readonly T[]
  query: string
  sort: Sort | undefined
  words: ((row: T) => string) | undefined
}

/** The rows that match `query`, in the order that the user chose. */
export function useRows<T extends object>({ columns, rows, query, sort, words }: Options<T>) {
  // Keeps typing responsive: long lists are filtered after the keystroke is rendered.
  const wanted = useDeferredValue(query)
  const textOf = useMemo(() => searchText(columns, words), [columns, words])
  // Sorting runs before filtering, so that it is not repeated for every keystroke: it is far more expensive.
  const sorted = useMemo(() => sortRows(rows, columns, sort), [rows, columns, sort])
  return useMemo(() => filterRows(sorted, textOf, wanted), [sorted, textOf, wanted])
}
