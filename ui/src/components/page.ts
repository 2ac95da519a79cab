import { useLocation, useRouter } from '@tanstack/react-router'
import { useEffect, useMemo } from 'react'
import { createStore } from '../stores/create-store.ts'
import { visitedSite } from '../util/visited-site.ts'

export type Crumb = { label: string; href?: string }

/** Breadcrumbs of the current page, shown in the top bar. */
export const crumbStore = createStore<readonly Crumb[]>([])

/** Sets the window's title and the breadcrumbs, whose last entry is the page itself. */
export function usePage(title: string, parents: readonly Crumb[] = []): void {
  const key = JSON.stringify([...parents, { label: title }])
  useEffect(() => {
    const crumbs: Crumb[] = JSON.parse(key)
    crumbStore.set(crumbs)
    document.title = `${crumbs.at(-1)?.label ?? ''} · ${visitedSite ?? 'LimiQuantix'}`
  }, [key])
}

/** What a URL shows, apart from filters and other settings of the view. */
export function viewOf({ href }: { href: string }): string {
  const { pathname, searchParams } = new URL(href, window.location.origin)
  return `${pathname} ${searchParams.get('tab') ?? ''}`
}

/** The filter text and the order of a page's table. */
export const TABLE_PARAMS = { text: 'q', sort: 'sort' } as const

/** A function that replaces one parameter of the URL. */
function useReplace(name: string) {
  const { history } = useRouter()
  return (values: readonly string[]) => {
    const search = new URLSearchParams(history.location.search)
    search.delete(name)
    // Another tab has another table.
    if (name === 'tab') for (const each of Object.values(TABLE_PARAMS)) search.delete(each)
    for (const value of values) search.append(name, value)
    const text = search.toString()
    history.replace(`${history.location.pathname}${text ? `?${text}` : ''}`)
  }
}

/** A value in the URL, such as the open tab, which survives a reload and can be shared. */
export function useSearchParam(name: string, fallback: string): [string, (value: string) => void] {
  const replace = useReplace(name)
  const value = useLocation({ select: ({ searchStr }) => new URLSearchParams(searchStr).get(name) })
  return [value ?? fallback, next => replace(next === fallback ? [] : [next])]
}

/** Several values in the URL, as a parameter that is repeated: the same array until they change. */
export function useSearchList(name: string): [readonly string[], (values: readonly string[]) => void] {
  const json = useLocation({ select: ({ searchStr }) => JSON.stringify(new URLSearchParams(searchStr).getAll(name)) })
  const values = useMemo(() => (JSON.parse(json) as string[]).filter(Boolean), [json])
  return [values, useReplace(name)]
}
