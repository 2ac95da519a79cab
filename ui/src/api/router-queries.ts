import { queryOptions } from '@tanstack/react-query'
import { readAll, readTagged } from './query.ts'

/** The active host and the health of backends change without an event. */
const refetchInterval = 3000

export const routerQueries = {
  all: () => queryOptions({ ...readAll(['routers', 'list'], '/routers'), refetchInterval }),
  one: (id: string) =>
    queryOptions({ ...readTagged(['routers', 'one', id], '/routers/{id}', { params: { id } }), refetchInterval }),
}
