import { queryOptions } from '@tanstack/react-query'
import { read } from './query.ts'

/** The update or restart of all hosts of a cluster. It changes without an event, also while this host restarts. */
export const rollingRestart = () =>
  queryOptions({
    ...read(['members', 'list', 'rolling-restart'], '/cluster/rolling-restart'),
    refetchInterval: ({ state: { data } }) => (data?.current ? 2000 : 5000),
  })

/** What stands against it now. */
export const rollingCheck = (update: boolean) =>
  queryOptions({
    ...read(['members', 'rolling-check', update], '/cluster/rolling-restart/check', { query: { update } }),
    staleTime: 0,
    gcTime: 0,
    refetchInterval: 5000,
  })
