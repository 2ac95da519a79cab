import { useLocation } from '@tanstack/react-router'
import { useEffect } from 'react'
import { TABLE_PARAMS } from '../components/page.ts'
import { storedStore } from '../stores/stored.ts'

/** The parameters that narrow or arrange a list. Others open something, which should not open again. */
const VIEW_PARAMS = new Set([
  ...Object.values(TABLE_PARAMS),
  'power',
  'status',
  'host',
  'pool',
  'network',
  'tag',
  'folder',
  'layout',
])
const MAX_RECENT = 12

/** The last query of each list, by its path. */
const views = new Map<string, string>()

/** The pages of single objects, the latest first. Their names are not stored, because the next user may not know them. */
export const recentStore = storedStore<{ paths: readonly string[] }>('recent', { paths: [] })

/** Notes where the user has been. Mounted once. */
export function VisitRecorder() {
  const { pathname, searchStr } = useLocation()
  useEffect(() => {
    const search = new URLSearchParams(searchStr)
    if (/\/[\da-f-]{36}$/.test(pathname)) {
      recentStore.set(({ paths }) => ({ paths: [...new Set([pathname, ...paths])].slice(0, MAX_RECENT) }))
    } else if (!search.has('tab')) {
      const view = new URLSearchParams([...search].filter(([name]) => VIEW_PARAMS.has(name)))
      views.set(pathname, view.toString())
    }
  }, [pathname, searchStr])
  return null
}

/** Adds the view in which a list was left to its URL. On the list itself, its link leads to all rows. */
export function useLastView(): (href: string) => string {
  const pathname = useLocation({ select: location => location.pathname })
  return href => (href !== pathname && views.get(href) ? `${href}?${views.get(href)}` : href)
}
