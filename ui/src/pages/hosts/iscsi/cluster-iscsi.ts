import { queryOptions } from '@tanstack/react-query'
import { read } from '../../../api/query.ts'

/** The initiator names of all hosts, and their connections. These change without an event. */
export const clusterIscsi = queryOptions({
  ...read(['cluster', 'iscsi'], '/cluster/iscsi'),
  refetchInterval: 5_000,
})
