import { queryOptions, useQuery } from '@tanstack/react-query'
import { list } from '../../../api/list-queries.ts'
import { read } from '../../../api/query.ts'
import { siteQueries } from '../../../api/site-queries.ts'

export const REPLICATION_KEYS = [['replications'], ['standby-vms'], ['tasks']]

/** Cycles cause no events. */
const INTERVAL_MS = 3_000

export const replicationQueries = {
  list: () =>
    queryOptions({
      ...list('replications'),
      refetchInterval: ({ state }) => (state.data?.length ? INTERVAL_MS : false),
    }),
  targets: (siteId: string | null) =>
    read(['replication-targets', siteId], '/replication-targets', { query: { siteId: siteId ?? undefined } }),
}

/** Returns the function that names the other end of a replication. */
export function useSiteName(): (siteId: string | null) => string {
  const sites = useQuery(siteQueries.list()).data
  return siteId => (siteId === null ? 'This cluster' : (sites?.find(({ id }) => id === siteId)?.name ?? 'Another site'))
}
