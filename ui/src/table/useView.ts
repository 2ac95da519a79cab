import { useRouter } from '@tanstack/react-router'
import { useEffect, useMemo, useState } from 'react'
import { TABLE_PARAMS, useSearchParam } from '../components/page.ts'
import type { Sort } from './columns.ts'

const textOf = (sort: Sort | undefined) => (sort ? `${sort.desc ? '-' : ''}${sort.id}` : '')

/** The filter text and the order of a table. They are in the URL, so that Back, a reload and a link show the same rows. */
export function useView(initialFilter: string, initialSort: Sort | undefined) {
  const { history } = useRouter()
  const [inUrl, putInUrl] = useSearchParam(TABLE_PARAMS.text, initialFilter)
  // The field needs each key at once, and the router reports it later.
  const [query, setQuery] = useState(inUrl)
  useEffect(() => {
    const latest = new URLSearchParams(history.location.search).get(TABLE_PARAMS.text) ?? initialFilter
    if (inUrl === latest) setQuery(inUrl)
  }, [history, inUrl, initialFilter])
  const [order, setOrder] = useSearchParam(TABLE_PARAMS.sort, textOf(initialSort))
  const sort = useMemo(
    () => (order ? { id: order.replace(/^-/, ''), desc: order.startsWith('-') } : undefined),
    [order],
  )
  return {
    query,
    setQuery(text: string) {
      setQuery(text)
      putInUrl(text)
    },
    sort,
    /** Sorts by a column; in the other direction if it is already sorted by it. */
    sortBy: (id: string) => setOrder(textOf({ id, desc: sort?.id === id && !sort.desc })),
  }
}
