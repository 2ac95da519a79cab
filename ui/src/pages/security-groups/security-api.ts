import type { SecurityGroup, SecurityGroupCreate, SecurityGroupUpdate } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'

/** Changes to security groups. All throw `ApiFailure`. */
export const securityApi = {
  create: (body: SecurityGroupCreate) => api('POST', '/security-groups', { body }),
  read: byId('/security-groups/{id}'),
  update: ({ id }: SecurityGroup, body: SecurityGroupUpdate, ifMatch: string) =>
    api('PATCH', '/security-groups/{id}', { params: { id }, body, ifMatch }),
  delete: (id: string) => api('DELETE', '/security-groups/{id}', { params: { id }, ifMatch: '*' }),
}
