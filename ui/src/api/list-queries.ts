import { type QueryClient, queryOptions, skipToken } from '@tanstack/react-query'
import type { Session } from '../../../mgmt/api-types.ts'
import { byName } from '../util/sort.ts'
import { isListed } from './chosen-project.ts'
import { type Page, readPages } from './client.ts'
import type { ItemOf, PagedPath } from './operations.ts'
import { read } from './query.ts'
import { type HostBound, spansHosts, withHostNames } from './shown-names.ts'

/** Kinds of resources that are listed at `/<kind>`. */
type Kind = {
  [P in PagedPath]: P extends `/${string}/${string}` ? never : P extends `/${infer K}` ? K : never
}[PagedPath]
type Item<K extends Kind> = ItemOf<`/${K}` & PagedPath>

/** The beginning of a long list that is being read for the first time; `list` fills it in. */
export const firstPage = <K extends Kind>(kind: K) =>
  queryOptions<Page<Item<K>>>({ queryKey: [kind, 'first'], queryFn: skipToken })

export const clusterQuery = () => read(['members', 'list'], '/cluster')

/** Kinds that users choose from in many forms. The API lists them in the order of their creation. */
const SORTED: ReadonlySet<Kind> = new Set(['hosts', 'pools', 'networks', 'images', 'volumes'] as const)

/** The items of a list, in which the default pool or NAT network of a host is "local on bravo". */
export async function withShownNames<T>(client: QueryClient, kind: string, items: T[]): Promise<T[]> {
  if (kind !== 'pools' && kind !== 'networks') return items
  const bound = items as (T & HostBound)[]
  if (!spansHosts(bound) || !client.getQueryData<Session>(['session'])?.permissions.includes('hosts:read')) return items
  // Without the hosts, the list is still of use.
  const cluster = await client.ensureQueryData(clusterQuery()).catch(() => undefined)
  return withHostNames(bound, cluster?.members ?? [])
}

/** A whole list. */
export const list = <K extends Kind>(kind: K) =>
  queryOptions({
    queryKey: [kind, 'list'],
    queryFn: async ({ signal, client }) => {
      const all = await readPages<Item<K> & { id: string; name: string }>(`/${kind}`, { signal }, page =>
        client.setQueryData<Page<Item<K>>>([kind, 'first'], page),
      )
      const items = await withShownNames(
        client,
        kind,
        all.filter(item => isListed(kind, item)),
      )
      return (SORTED.has(kind) ? items.sort(byName) : items) as Item<K>[]
    },
  })
