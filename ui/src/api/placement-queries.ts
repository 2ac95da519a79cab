import { keepPreviousData, queryOptions } from '@tanstack/react-query'
import { api, listAll } from './client.ts'
import type { Balancing, MaintenanceOutlook, PlacementRule } from './types.ts'

/** Where VMs run changes without an event about the rules. */
const INTERVAL_MS = 5000

export const placementRules = () =>
  queryOptions({
    queryKey: ['members', 'list', 'placement-rules'],
    queryFn: ({ signal }) => listAll<PlacementRule>('/cluster/placement-rules', { signal }),
    refetchInterval: INTERVAL_MS,
  })

/** Recommendations change without an event. */
export const balancing = () =>
  queryOptions({
    queryKey: ['members', 'list', 'balancing'],
    queryFn: ({ signal }) => api<Balancing>('GET', '/cluster/balancing', { signal }),
    refetchInterval: INTERVAL_MS,
  })

/** What a maintenance of a host would do to its VMs. An earlier result is never reused: VMs may have started since. */
export const maintenancePreview = (hostId: string, copyDisks: boolean) =>
  queryOptions({
    queryKey: ['hosts', 'one', hostId, 'maintenance', { copyDisks }],
    queryFn: ({ signal }) =>
      api<MaintenanceOutlook>('GET', `/hosts/${hostId}/maintenance?copyDisks=${copyDisks}`, { signal }),
    placeholderData: keepPreviousData,
    gcTime: 0,
  })

/** Which VMs of a host its maintenance keeps off. */
export const hostMaintenance = (hostId: string) =>
  queryOptions({
    queryKey: ['hosts', 'one', hostId, 'maintenance'],
    queryFn: ({ signal }) => api<MaintenanceOutlook>('GET', `/hosts/${hostId}/maintenance`, { signal }),
    staleTime: 0,
  })
