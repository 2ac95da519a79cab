import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { ClusterMap, FailurePreview } from './map.schema.ts'
import type { MapService } from './map.service.ts'

const tags = ['cluster']

/** The map of the dashboard. Any host serves it, also without quorum. */
export const mapRoutes =
  (service: MapService): Routes =>
  api => {
    api.get(
      '/cluster/map',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'getClusterMap',
          tags,
          summary: 'Get all hosts with a summary of their VMs',
          response: { 200: ClusterMap },
        },
      },
      async () => await service.get(),
    )
    api.get(
      '/cluster/members/:id/failure-preview',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'previewHostFailure',
          tags,
          summary: 'Preview what happens to quorum and VMs if a host fails now',
          params: IdParams,
          response: { 200: FailurePreview },
        },
      },
      async ({ params }) => await service.previewFailure(params.id),
    )
  }
