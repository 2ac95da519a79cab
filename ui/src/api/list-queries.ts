import { type QueryClient, queryOptions, skipToken } from '@tanstack/react-query'
import type { Session } from '../../../mgmt/api-types.ts'
import { byName } from '../util/sort.ts'
import { isListed, projectStore } from './chosen-project.ts'
import { type Page, readPages } from './client.ts'
import type { ItemOf, PagedPath } from './operations.ts'
import { read } from './query.ts'
import { type HostBound, hasNamesakes, spansHosts, withHostNames, withProjectNames } from './shown-names.ts'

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

type Listed = { id: string; name: string; projectId?: string }

async function asShown<T extends Listed>(client: QueryClient, kind: Kind, listed: T[]): Promise<T[]> {
  let items = await withShownNames(client, kind, listed)
  if (kind === 'networks' && hasNamesakes(items))
    items = withProjectNames(items, await client.ensureQueryData(list('projects')).catch(() => []))
  return SORTED.has(kind) ? items.sort(byName) : items
}

/** A whole list, or its part in the project of the top bar. */
export const list = <K extends Kind>(kind: K) =>
  queryOptions({
    queryKey: [kind, 'list'],
    queryFn: async ({ signal, client }): Promise<Item<K>[]> => {
      const all = await readPages<Item<K> & Listed>(`/${kind}`, { signal }, page =>
        client.setQueryData<Page<Item<K>>>([kind, 'first'], page),
      )
      return await asShown(
        client,
        kind,
        all.filter(item => isListed(kind, item)),
      )
    },
  })

/** A whole list, whatever project is chosen. References are looked up here: they may lead to any project. */
export const listOfAllProjects = <K extends Kind>(kind: K): ReturnType<typeof list<K>> =>
  projectStore.get() === null
    ? list(kind)
    : queryOptions({
        queryKey: [kind, 'list', 'all-projects'],
        queryFn: async ({ signal, client }): Promise<Item<K>[]> =>
          await asShown(
            client,
            kind,
            await readPages<Item<K> & Listed>(`/${kind}`, { signal, query: { projectId: undefined } }),
          ),
      })
