import { z } from 'zod'
import { Id, IdParams } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'
import type { Routes } from '../../core/api/http.ts'
import { HostFailoverPreview, VolumeMovePreview } from './obstacle.schema.ts'
import type { Obstacles } from './obstacles.ts'

/** Previews that consist of obstacles. Those of a migration are part of its options. */
export const obstacleRoutes =
  (obstacles: Obstacles): Routes =>
  api => {
    api.get(
      '/hosts/:id/failover-preview',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'previewHostFailover',
          tags: ['hosts'],
          summary: 'Preview which VMs of a host high availability can protect, and why it cannot protect the others',
          params: IdParams,
          response: { 200: HostFailoverPreview },
        },
      },
      async request => await obstacles.ofFailover(request.params.id),
    )

    api.get(
      '/volumes/:id/move-preview',
      {
        config: { permission: 'storage:read' },
        schema: {
          operationId: 'previewVolumeMove',
          tags: ['volumes'],
          summary: 'Preview the move of a volume to another pool',
          params: IdParams,
          querystring: z.strictObject({ poolId: refersTo('pools', Id) }),
          response: { 200: VolumeMovePreview },
        },
      },
      async request => await obstacles.ofVolumeMove(request.params.id, request.query.poolId),
    )
  }
