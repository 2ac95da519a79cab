import type { Routes } from '../../core/api/http.ts'
import { PlacementPreview, PlacementQuery } from './placement.schema.ts'

/** Unlike a dry run of `POST /vms`, this needs no complete VM, and leaves no audit record. */
export const placementRoutes =
  (preview: (query: PlacementQuery) => Promise<PlacementPreview>): Routes =>
  api => {
    api.get(
      '/cluster/placement-preview',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'previewVmPlacement',
          tags: ['cluster'],
          summary: 'Preview on which host a new VM would be created',
          querystring: PlacementQuery,
          response: { 200: PlacementPreview },
        },
      },
      async request => await preview(request.query),
    )
  }
