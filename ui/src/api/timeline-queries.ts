import { infiniteQueryOptions, keepPreviousData, queryOptions } from '@tanstack/react-query'
import { api } from './client.ts'
import { readTagged } from './query.ts'

export type TimelineFilter = Partial<
  Record<'since' | 'until' | 'hostId' | 'kind' | 'status' | 'user' | 'object' | 'search', string | undefined>
>

/** Refreshed after every event. Logins and refused requests cause none, so it is also read whenever it is shown. */
const FRESH = { staleTime: 0, placeholderData: keepPreviousData }

export const timelinePages = (filter: TimelineFilter) =>
  infiniteQueryOptions({
    queryKey: ['timeline', 'pages', filter],
    queryFn: ({ signal, pageParam }) => api('GET', '/timeline', { signal, query: { ...filter, pageToken: pageParam } }),
    initialPageParam: undefined as string | undefined,
    getNextPageParam: page => page.nextPage,
    ...FRESH,
  })

export const newestEntries = (filter: TimelineFilter, limit: number) =>
  queryOptions({
    queryKey: ['timeline', 'newest', filter, limit],
    queryFn: ({ signal }) => api('GET', '/timeline', { signal, query: { ...filter, limit } }),
    ...FRESH,
  })

export const auditRetention = () => readTagged(['settings', 'one', 'audit-retention'], '/settings/audit-retention')
