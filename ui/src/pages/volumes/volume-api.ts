import type { Volume, VolumeClone, VolumeCreate, VolumeMove } from '../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../api/client.ts'
import { guardedChange } from '../../api/guarded-change.ts'

export type VolumeChange = { name?: string; description?: string; sizeBytes?: number }

/** Changes to volumes. All throw `ApiFailure`. */
export const volumeApi = {
  create: (body: VolumeCreate, idempotencyKey: string) => api('POST', '/volumes', { body, idempotencyKey }),
  update: (seen: Volume, body: VolumeChange) =>
    guardedChange({
      seen,
      wanted: body,
      read: () => getTagged('/volumes/{id}', { params: { id: seen.id } }),
      send: ifMatch => api('PATCH', '/volumes/{id}', { params: { id: seen.id }, body, ifMatch }),
    }),
  move: (id: string, body: VolumeMove) => api('POST', '/volumes/{id}/actions/move', { params: { id }, body }),
  clone: (id: string, body: Omit<VolumeClone, 'description'>, idempotencyKey: string) =>
    api('POST', '/volumes/{id}/actions/clone', { params: { id }, body, idempotencyKey }),
  delete: (id: string) => api('DELETE', '/volumes/{id}', { params: { id }, ifMatch: '*' }),
}
