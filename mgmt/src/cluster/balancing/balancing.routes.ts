import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { Balancing, BalancingApply, BalancingUpdate } from './balancing.schema.ts'
import type { BalancingService } from './balancing.service.ts'

/** `/cluster/balancing`: live migrates VMs away from busy hosts. */
export const balancingRoutes =
  (service: BalancingService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    const path = '/cluster/balancing'
    route(`GET ${path}`, {
      operationId: 'getLoadBalancing',
      summary: 'Get the load balancing status and recommended migrations',
      response: Balancing,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { balancing, revision } = await service.get()
        etag(revision)
        return balancing
      },
    })
    route(`PATCH ${path}`, {
      operationId: 'updateLoadBalancing',
      summary: 'Change the load balancing settings',
      body: BalancingUpdate,
      response: Balancing,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.balancing',
      run: async ({ body, ifMatch, etag }) => {
        const before = await service.get()
        ifMatch(before.revision)
        const { balancing, revision } = await service.update(body, before.revision)
        etag(revision)
        return balancing
      },
    })
    task(`POST ${path}/actions/apply`, {
      operationId: 'applyLoadBalancing',
      summary: 'Apply recommended migrations',
      body: BalancingApply,
      permission: 'vms:write',
      sites: 'open',
      audit: 'cluster.balancing.apply',
      run: ({ body, by }) => service.apply(body.vmIds, by),
    })
  }
