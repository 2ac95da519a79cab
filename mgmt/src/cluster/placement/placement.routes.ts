import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { PlacementPreview, PlacementQuery } from './placement.schema.ts'

/** Unlike a dry run of `POST /vms`, this needs no complete VM, and leaves no audit record. */
export const placementRoutes =
  (preview: (query: PlacementQuery) => Promise<PlacementPreview>): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/placement-preview', {
      operationId: 'previewVmPlacement',
      summary: 'Preview on which host a new VM would be created',
      query: PlacementQuery,
      response: PlacementPreview,
      permission: 'vms:read',
      sites: 'open',
      run: ({ query }) => preview(query),
    })
  }
