import { accepted } from '../../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../../core/api/common.schema.ts'
import type { Routes } from '../../../core/api/http.ts'
import { VolumeMove } from '../../../storage/storage.schema.ts'
import type { DiskMoves } from './disk-moves.ts'

/** Served by this feature because the volume may be the disk of a running VM. */
export function diskMoveRoutes(moves: Pick<DiskMoves, 'move'>): Routes {
  return api => {
    api.post(
      '/volumes/:id/actions/move',
      {
        schema: {
          operationId: 'moveVolume',
          tags: ['volumes'],
          summary: 'Move a volume to another pool, even while its VM is running',
          params: IdParams,
          body: VolumeMove,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'volume.move' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await moves.move(id, request.body, requestor), id)
      },
    )
  }
}
