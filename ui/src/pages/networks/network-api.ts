import type { NetworkCreate, NetworkUpdate } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'

/** Changes to networks. All throw `ApiFailure`. */
export const networkApi = {
  create: (body: NetworkCreate, idempotencyKey: string) => api('POST', '/networks', { body, idempotencyKey }),
  update: (id: string, body: NetworkUpdate, ifMatch: string) =>
    api('PATCH', '/networks/{id}', { params: { id }, body, ifMatch }),
  delete: (id: string) => api('DELETE', '/networks/{id}', { params: { id }, ifMatch: '*' }),
}
