import { z } from 'zod'
import { Id } from '../../core/api/common.schema.ts'
import { refersTo } from '../../core/api/field-marks.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { HostFailoverPreview, VolumeMovePreview } from './obstacle.schema.ts'
import type { Obstacles } from './obstacles.ts'

/** Previews that consist of obstacles. Those of a migration are part of its options. */
export const obstacleRoutes =
  (obstacles: Obstacles): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/failover-preview', {
      operationId: 'previewHostFailover',
      summary: 'Preview which VMs of a host high availability can protect, and why it cannot protect the others',
      response: HostFailoverPreview,
      permission: 'vms:read',
      sites: 'open',
      run: ({ id }) => obstacles.ofFailover(id),
    })

    route('GET /volumes/:id/move-preview', {
      operationId: 'previewVolumeMove',
      tags: ['volumes'],
      summary: 'Preview the move of a volume to another pool',
      query: z.strictObject({ poolId: refersTo('pools', Id) }),
      response: VolumeMovePreview,
      permission: 'storage:read',
      sites: 'open',
      members: 'resource',
      run: ({ id, query }) => obstacles.ofVolumeMove(id, query.poolId),
    })
  }
