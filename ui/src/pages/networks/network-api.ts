import type { Network, NetworkCreate, NetworkUpdate } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'

/** Changes to networks. All throw `ApiFailure`. */
export const networkApi = {
  create: (body: NetworkCreate, idempotencyKey: string) => api('POST', '/networks', { body, idempotencyKey }),
  update: (id: string, body: NetworkUpdate, ifMatch: string) =>
    api('PATCH', '/networks/{id}', { params: { id }, body, ifMatch }),
  delete: (id: string) => api('DELETE', '/networks/{id}', { params: { id }, ifMatch: '*' }),
}

/** Why a network cannot be deleted; null when it can. */
export function whyNotDelete({ state }: Pick<Network, 'state'>): string | null {
  if (state.builtIn) return 'This built-in network cannot be deleted'
  if (state.usedBy > 0)
    return `In use by ${state.usedBy} network ${state.usedBy === 1 ? 'adapter' : 'adapters'}: remove them first`
  return null
}
