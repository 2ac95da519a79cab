import { keepPreviousData, queryOptions, useQuery } from '@tanstack/react-query'
import type { Cluster } from '../../../mgmt/api-types.ts'
import { queries } from './queries.ts'
import { read, readAll } from './query.ts'

/** Where VMs run changes without an event about the rules. */
const INTERVAL_MS = 5000

export const placementRules = () =>
  queryOptions({
    ...readAll(['members', 'list', 'placement-rules'], '/cluster/placement-rules'),
    refetchInterval: INTERVAL_MS,
  })

/** Recommendations change without an event. */
export const balancing = () =>
  queryOptions({
    ...read(['members', 'list', 'balancing'], '/cluster/balancing'),
    refetchInterval: INTERVAL_MS,
  })

/** How many migrations load balancing recommends and waits for a user to apply. */
export function useRecommendationCount(): number {
  const select = ({ members, readOnlyReason }: Cluster) => members.length > 1 && readOnlyReason === null
  const enabled = useQuery({ ...queries.cluster(), refetchInterval: false, select }).data ?? false
  const { data } = useQuery({ ...balancing(), enabled, refetchInterval: 30_000 })
  return enabled && data?.config.mode === 'recommend' ? data.state.recommendations.length : 0
}

export const migrationSettings = () => queryOptions(read(['members', 'list', 'migration'], '/cluster/migration'))

/** What a maintenance of a host would do to its VMs. An earlier result is never reused: VMs may have started since. */
export const maintenancePreview = (hostId: string, copyDisks: boolean) =>
  queryOptions({
    ...read(['hosts', 'one', hostId, 'maintenance', { copyDisks }], '/hosts/{id}/maintenance', {
      params: { id: hostId },
      query: { copyDisks },
    }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  })

/** Which VMs of a host its maintenance keeps off, and which it has evacuated. */
export const hostMaintenance = (hostId: string) =>
  queryOptions({
    ...read(['hosts', 'one', hostId, 'maintenance'], '/hosts/{id}/maintenance', { params: { id: hostId } }),
    staleTime: 0,
  })
