import { queryOptions } from '@tanstack/react-query'
import { read } from './query.ts'

/** The load changes without an event. */
const INTERVAL_MS = 5000

export const clusterMap = () =>
  queryOptions({
    ...read(['vms', 'list', 'map'], '/cluster/map'),
    refetchInterval: INTERVAL_MS,
    staleTime: 0,
    // Nearly every VM differs each time, and comparing thousands of them would drop frames.
    structuralSharing: false,
  })

/** An earlier result is never reused: VMs may have started since. */
export const failurePreview = (hostId: string) =>
  queryOptions({
    ...read(['members', 'one', hostId, 'failure-preview'], '/cluster/members/{id}/failure-preview', {
      params: { id: hostId },
    }),
    refetchInterval: 2 * INTERVAL_MS,
    gcTime: 0,
  })

export const zoneFailurePreview = (name: string) =>
  queryOptions({
    ...read(['members', 'zone', name, 'failure-preview'], '/cluster/zones/{name}/failure-preview', {
      params: { name },
    }),
    refetchInterval: 2 * INTERVAL_MS,
    gcTime: 0,
  })
