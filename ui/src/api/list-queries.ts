import { queryOptions, skipToken } from '@tanstack/react-query'
import { type Page, readPages } from './client.ts'
import type { ItemOf, PagedPath } from './operations.ts'

/** Kinds of resources that are listed at `/<kind>`. */
type Kind = {
  [P in PagedPath]: P extends `/${string}/${string}` ? never : P extends `/${infer K}` ? K : never
}[PagedPath]
type Item<K extends Kind> = ItemOf<`/${K}` & PagedPath>

/** The beginning of a long list that is being read for the first time; `list` fills it in. */
export const firstPage = <K extends Kind>(kind: K) =>
  queryOptions<Page<Item<K>>>({ queryKey: [kind, 'first'], queryFn: skipToken })

/** A whole list. */
export const list = <K extends Kind>(kind: K) =>
  queryOptions({
    queryKey: [kind, 'list'],
    queryFn: ({ signal, client }) =>
      readPages<Item<K>>(`/${kind}`, { signal }, page => client.setQueryData<Page<Item<K>>>([kind, 'first'], page)),
  })
