import type { SecurityGroup, SecurityGroupCreate, SecurityGroupUpdate } from '../../../../mgmt/api-types.ts'
import { api, type Tagged } from '../../api/client.ts'

/** Changes to security groups. All throw `ApiFailure`. */
export const securityApi = {
  create: (body: SecurityGroupCreate) => api('POST', '/security-groups', { body }),
  update: ({ id, etag }: Tagged<SecurityGroup>, body: SecurityGroupUpdate) =>
    api('PATCH', '/security-groups/{id}', { params: { id }, body, ifMatch: etag }),
  delete: (id: string) => api('DELETE', '/security-groups/{id}', { params: { id }, ifMatch: '*' }),
}
