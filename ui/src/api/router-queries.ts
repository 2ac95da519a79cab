import { queryOptions } from '@tanstack/react-query'
import { readAll, readTagged } from './query.ts'

/** The active host and the health of backends change without an event. */
const refetchInterval = 3000

export const routerQueries = {
  all: () => queryOptions({ ...readAll(['routers', 'list'], '/routers'), refetchInterval }),
  one: (id: string) =>
    queryOptions({ ...readTagged(['routers', 'one', id], '/routers/{id}', { params: { id } }), refetchInterval }),
}

export const vpnQueries = {
  all: () => queryOptions({ ...readAll(['vpns', 'list'], '/vpns'), refetchInterval }),
  one: (id: string) =>
    queryOptions({ ...readTagged(['vpns', 'one', id], '/vpns/{id}', { params: { id } }), refetchInterval }),
}
