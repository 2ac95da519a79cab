import { queryOptions, skipToken } from '@tanstack/react-query'
import { byName } from '../util/sort.ts'
import { isListed } from './chosen-project.ts'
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

/** Kinds that users choose from in many forms. The API lists them in the order of their creation. */
const SORTED: ReadonlySet<Kind> = new Set(['hosts', 'pools', 'networks', 'images', 'volumes'] as const)

/** A whole list. */
export const list = <K extends Kind>(kind: K) =>
  queryOptions({
    queryKey: [kind, 'list'],
    queryFn: async ({ signal, client }) => {
      const all = await readPages<Item<K> & { id: string; name: string }>(`/${kind}`, { signal }, page =>
        client.setQueryData<Page<Item<K>>>([kind, 'first'], page),
      )
      const items = all.filter(item => isListed(kind, item))
      return (SORTED.has(kind) ? items.sort(byName) : items) as Item<K>[]
    },
  })
