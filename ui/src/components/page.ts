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

/** The query of the URL, and a function that replaces one parameter of it. */
function useSearch() {
  const router = useRouter()
  const { pathname, searchStr } = useLocation()
  const replace = (name: string, values: readonly string[]) => {
    const search = new URLSearchParams(searchStr)
    search.delete(name)
    for (const value of values) search.append(name, value)
    const text = search.toString()
    router.history.replace(`${pathname}${text ? `?${text}` : ''}`)
  }
  return { searchStr, replace }
}

/** A value in the URL, such as the open tab, which survives a reload and can be shared. */
export function useSearchParam(name: string, fallback: string): [string, (value: string) => void] {
  const { searchStr, replace } = useSearch()
  const set = (value: string) => replace(name, value === fallback ? [] : [value])
  return [new URLSearchParams(searchStr).get(name) ?? fallback, set]
}

/** The router rewrites a repeated parameter as one with a JSON array. */
function valuesOf(text: string): string[] {
  try {
    const list: unknown = JSON.parse(text)
    return Array.isArray(list) ? list.map(String) : [text]
  } catch {
    return [text]
  }
}

/** Several values in the URL, as a parameter that is repeated: the same array until the URL changes. */
export function useSearchList(name: string): [readonly string[], (values: readonly string[]) => void] {
  const { searchStr, replace } = useSearch()
  const values = useMemo(
    () => new URLSearchParams(searchStr).getAll(name).flatMap(valuesOf).filter(Boolean),
    [searchStr, name],
  )
  return [values, next => replace(name, next)]
}
