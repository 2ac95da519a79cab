import type { Router, RouterCreate, RouterUpdate } from '../../../../mgmt/api-types.ts'
import { api, type Tagged } from '../../api/client.ts'

/** Changes to routers. All throw `ApiFailure`. */
export const routerApi = {
  create: (body: RouterCreate) => api('POST', '/routers', { body }),
  update: ({ id, etag }: Tagged<Router>, body: RouterUpdate) =>
    api('PATCH', '/routers/{id}', { params: { id }, body, ifMatch: etag }),
  delete: (id: string) => api('DELETE', '/routers/{id}', { params: { id }, ifMatch: '*' }),
}
