import { queryOptions } from '@tanstack/react-query'
import { list } from '../../../api/list-queries.ts'
import { read } from '../../../api/query.ts'

export const WAVE_KEYS = [['import-waves'], ['tasks']]

/** Rates change without an event. */
const PROGRESS_MS = 1_000

export const waveQueries = {
  list: () => list('import-waves'),
  one: (id: string) =>
    queryOptions({
      ...read(['import-waves', 'one', id], '/import-waves/{id}', { params: { id } }),
      refetchInterval: ({ state }) => state.data?.state.status === 'running' && PROGRESS_MS,
    }),
}
