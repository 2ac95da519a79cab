import { QueryCache, QueryClient } from '@tanstack/react-query'
import { ApiFailure } from './errors.ts'

/** True for errors that may be gone on a retry: no response, or a temporary problem of the service. */
function isTransient(error: unknown): boolean {
  return error instanceof ApiFailure && (error.code === 'network' || error.code === 'unavailable')
}

/** Cache of all server state. Events keep it up to date, so data does not become stale for a while. */
export const queryClient = new QueryClient({
  queryCache: new QueryCache({
    // A failed query keeps its earlier data, which would leave what was withdrawn in the search and the tree.
    onError(error, query) {
      if (error instanceof ApiFailure && error.code === 'forbidden') query.setState({ data: undefined })
    },
  }),
  defaultOptions: {
    queries: {
      staleTime: 30_000,
      gcTime: 300_000,
      retry: (failures, error) => failures < 3 && isTransient(error),
      refetchOnWindowFocus: true,
    },
    mutations: { retry: false },
  },
})
