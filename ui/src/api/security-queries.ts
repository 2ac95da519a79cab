import { queryOptions } from '@tanstack/react-query'
import { list, listOfAllProjects } from './list-queries.ts'
import { readAll, readItems, readTagged } from './query.ts'

/** Traffic and the state of the switch change without an event. */
const POLL_MS = 5000

export const securityQueries = {
  groups: () => list('security-groups'),
  allGroups: () => listOfAllProjects('security-groups'),
  group: (id: string) => readTagged(['security-groups', 'one', id], '/security-groups/{id}', { params: { id } }),
  adapters: (query: { vmId: string } | { securityGroupId: string }) =>
    queryOptions({
      ...readAll(['security-groups', 'list', 'adapters', query], '/network-adapters', { query }),
      refetchInterval: POLL_MS,
    }),
  hits: (id: string) =>
    queryOptions({
      ...readItems(['security-groups', 'one', id, 'hits'], '/security-groups/{id}/hits', { params: { id } }),
      refetchInterval: 3 * POLL_MS,
    }),
  log: (id: string) =>
    queryOptions({
      ...readItems(['security-groups', 'one', id, 'log'], '/security-groups/{id}/log', { params: { id } }),
      refetchInterval: 3 * POLL_MS,
    }),
}
