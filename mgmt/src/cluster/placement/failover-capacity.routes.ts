import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { FailoverCapacity, FailoverCapacityUpdate } from './failover-capacity.schema.ts'
import type { FailoverCapacityService } from './failover-capacity.ts'

/** `/cluster/failover-capacity`: reserved memory and admission control. */
export const failoverCapacityRoutes =
  (service: FailoverCapacityService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    const path = '/cluster/failover-capacity'
    route(`GET ${path}`, {
      operationId: 'getFailoverCapacity',
      summary: 'Get the memory that is reserved for host failures',
      response: FailoverCapacity,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { capacity, revision } = await service.get()
        etag(revision)
        return capacity
      },
    })
    route(`PATCH ${path}`, {
      operationId: 'updateFailoverCapacity',
      summary: 'Change the number of host failures to tolerate, or admission control',
      body: FailoverCapacityUpdate,
      response: FailoverCapacity,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.failover-capacity',
      run: async ({ body, ifMatch, etag }) => {
        const before = await service.get()
        ifMatch(before.revision)
        await service.update(body, before.revision)
        const { capacity, revision } = await service.get()
        etag(revision)
        return capacity
      },
    })
  }
