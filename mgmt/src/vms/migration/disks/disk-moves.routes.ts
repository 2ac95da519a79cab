import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { VolumeMove } from '../../../storage/storage.schema.ts'
import type { DiskMoves } from './disk-moves.ts'

/** Served by this feature because the volume may be the disk of a running VM. */
export function diskMoveRoutes(moves: Pick<DiskMoves, 'move'>): Routes {
  return api => {
    const { task } = operationsOf(api, 'volumes')

    task('POST /volumes/:id/actions/move', {
      operationId: 'moveVolume',
      summary: 'Move a volume to another pool, even while its VM is running',
      body: VolumeMove,
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'volume.move',
      about: 'id',
      run: ({ id, body, by }) => moves.move(id, body, by),
    })
  }
}
