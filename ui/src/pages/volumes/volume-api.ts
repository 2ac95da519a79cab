import type { TaskAccepted, VolumeClone, VolumeCreate, VolumeMove } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'

/** Changes to volumes. All throw `ApiFailure`. */
export const volumeApi = {
  create: (body: VolumeCreate, idempotencyKey: string) => api('POST', '/volumes', { body, idempotencyKey }),
  /** The service refuses a size below the current one, so this cannot undo another user's change. */
  grow: (id: string, sizeBytes: number) =>
    api('PATCH', '/volumes/{id}', { params: { id }, body: { sizeBytes }, ifMatch: '*' }),
  move: (id: string, body: VolumeMove) => api('POST', '/volumes/{id}/actions/move', { params: { id }, body }),
  clone: (id: string, body: Omit<VolumeClone, 'description'>, idempotencyKey: string) =>
    api('POST', '/volumes/{id}/actions/clone', { params: { id }, body, idempotencyKey }),
  delete: (id: string, dryRun?: 'true') =>
    api('DELETE', '/volumes/{id}', { params: { id }, query: { dryRun }, ifMatch: '*' }) as Promise<TaskAccepted>,
}
