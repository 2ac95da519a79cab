import type { Vpn, VpnCreate, VpnUpdate } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'

/** Changes to VPNs. All throw `ApiFailure`. */
export const vpnApi = {
  create: (body: VpnCreate) => api('POST', '/vpns', { body }),
  read: byId('/vpns/{id}'),
  update: ({ id }: Vpn, body: VpnUpdate, ifMatch: string) =>
    api('PATCH', '/vpns/{id}', { params: { id }, body, ifMatch }),
  delete: (id: string) => api('DELETE', '/vpns/{id}', { params: { id }, ifMatch: '*' }),
}
