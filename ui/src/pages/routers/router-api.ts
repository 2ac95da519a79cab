import type { Router, RouterCreate, RouterUpdate } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { byId } from '../../api/current.ts'

/** Changes to routers. All throw `ApiFailure`. */
export const routerApi = {
  create: (body: RouterCreate) => api('POST', '/routers', { body }),
  read: byId('/routers/{id}'),
  update: ({ id }: Router, body: RouterUpdate, ifMatch: string) =>
    api('PATCH', '/routers/{id}', { params: { id }, body, ifMatch }),
  delete: (id: string) => api('DELETE', '/routers/{id}', { params: { id }, ifMatch: '*' }),
}
