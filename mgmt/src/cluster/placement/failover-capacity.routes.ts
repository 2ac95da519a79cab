import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { FailoverCapacity, FailoverCapacityUpdate } from './failover-capacity.schema.ts'
import type { FailoverCapacityService } from './failover-capacity.ts'

const tags = ['cluster']

/** `/cluster/failover-capacity`: reserved memory and admission control. */
export const failoverCapacityRoutes =
  (service: FailoverCapacityService): Routes =>
  api => {
    const path = '/cluster/failover-capacity'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getFailoverCapacity',
          tags,
          summary: 'Get the memory that is reserved for host failures',
          response: { 200: FailoverCapacity },
        },
      },
      async (_request, reply) => {
        const { capacity, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return capacity
      },
    )
    api.patch(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.failover-capacity' },
        schema: {
          operationId: 'updateFailoverCapacity',
          tags,
          summary: 'Change the number of host failures to tolerate, or admission control',
          body: FailoverCapacityUpdate,
          response: { 200: FailoverCapacity },
        },
      },
      async (request, reply) => {
        const before = await service.get()
        requireIfMatch(request, before.revision)
        await service.update(request.body, before.revision)
        const { capacity, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return capacity
      },
    )
  }
