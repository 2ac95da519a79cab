import { keepPreviousData, queryOptions } from '@tanstack/react-query'
import { readAll, readItems } from './query.ts'

/** Of a snapshot; the service refuses a longer text. */
const MAX_NAME = 100

/** What only the search needs. */
export const searchQueries = {
  /** The snapshots of all VMs. There are no events for them. */
  allSnapshots: () =>
    queryOptions({
      ...readAll(['snapshots', 'all'], '/snapshots'),
      staleTime: 0,
      refetchInterval: 60_000,
    }),
  /** The newest snapshots of all VMs with this text in their names. */
  snapshots: (name: string, limit: number) =>
    queryOptions({
      ...readItems(['snapshots', 'list', name], '/snapshots', { query: { name, limit } }),
      enabled: name !== '' && name.length <= MAX_NAME,
      placeholderData: keepPreviousData,
    }),
  /** The manual, which is large, and part of the UI. */
  help: () =>
    queryOptions({
      queryKey: ['help'],
      queryFn: async () => (await import('../pages/help/help-pages.ts')).helpPages,
      staleTime: Number.POSITIVE_INFINITY,
    }),
}
