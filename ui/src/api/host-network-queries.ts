import { queryOptions } from '@tanstack/react-query'
import { readTagged } from './query.ts'

/** Uplinks and host networks. Links change without an event, and a pending change announces itself as one of a host. */
export const hostNetworks = () =>
  queryOptions({ ...readTagged(['hosts', 'list', 'host-networks'], '/cluster/host-networks'), refetchInterval: 5000 })
