import { queryOptions } from '@tanstack/react-query'
import { read } from './query.ts'

/** Whether VMs of failed hosts start on others. It changes without an event. */
export const highAvailability = () =>
  queryOptions({
    ...read(['members', 'list', 'high-availability'], '/cluster/high-availability'),
    refetchInterval: ({ state: { data } }) => (data?.enabled ? 5000 : false),
  })
