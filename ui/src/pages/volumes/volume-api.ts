import { api } from '../../api/client.ts'
import type { VolumeClone, VolumeCreate, VolumeMove } from '../../api/types.ts'

export type VolumeChange = { name?: string; description?: string; sizeBytes?: number }

/** Changes to volumes. All throw `ApiFailure`. */
export const volumeApi = {
  create: (body: VolumeCreate, idempotencyKey: string) => api('POST', '/volumes', { body, idempotencyKey }),
  /** Reads the newest ETag first: growing and renaming do not depend on other changes. */
  update: (id: string, body: VolumeChange) => api('PATCH', '/volumes/{id}', { params: { id }, body, ifMatch: '*' }),
  move: (id: string, body: VolumeMove) => api('POST', '/volumes/{id}/actions/move', { params: { id }, body }),
  clone: (id: string, body: Omit<VolumeClone, 'description'>, idempotencyKey: string) =>
    api('POST', '/volumes/{id}/actions/clone', { params: { id }, body, idempotencyKey }),
  delete: (id: string) => api('DELETE', '/volumes/{id}', { params: { id }, ifMatch: '*' }),
}
