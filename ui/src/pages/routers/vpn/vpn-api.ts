import type { Vpn, VpnCreate, VpnUpdate } from '../../../../../mgmt/api-types.ts'
import { api, type Tagged } from '../../../api/client.ts'

/** Changes to VPNs. All throw `ApiFailure`. */
export const vpnApi = {
  create: (body: VpnCreate) => api('POST', '/vpns', { body }),
  update: ({ id, etag }: Tagged<Vpn>, body: VpnUpdate) =>
    api('PATCH', '/vpns/{id}', { params: { id }, body, ifMatch: etag }),
  delete: (id: string) => api('DELETE', '/vpns/{id}', { params: { id }, ifMatch: '*' }),
}
