import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { ClusterMap, FailurePreview } from './map.schema.ts'
import type { MapService } from './map.service.ts'

/** The map of the dashboard. Any host serves it, also without quorum. */
export const mapRoutes =
  (service: MapService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/map', {
      operationId: 'getClusterMap',
      summary: 'Get all hosts with a summary of their VMs',
      response: ClusterMap,
      permission: 'vms:read',
      sites: 'open',
      run: () => service.get(),
    })
    route('GET /cluster/members/:id/failure-preview', {
      operationId: 'previewHostFailure',
      summary: 'Preview what happens to quorum and VMs if a host fails now',
      response: FailurePreview,
      permission: 'vms:read',
      sites: 'open',
      run: ({ id }) => service.previewFailure(id),
    })
  }
