import { accepted } from '../../core/api/accepted.ts'
import { TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { Balancing, BalancingApply, BalancingUpdate } from './balancing.schema.ts'
import type { BalancingService } from './balancing.service.ts'

const tags = ['cluster']

/** `/cluster/balancing`: live migrates VMs away from busy hosts. */
export const balancingRoutes =
  (service: BalancingService): Routes =>
  api => {
    const path = '/cluster/balancing'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getLoadBalancing',
          tags,
          summary: 'Get the load balancing status and recommended migrations',
          response: { 200: Balancing },
        },
      },
      async (_request, reply) => {
        const { balancing, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return balancing
      },
    )
    api.patch(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.balancing' },
        schema: {
          operationId: 'updateLoadBalancing',
          tags,
          summary: 'Change the load balancing settings',
          body: BalancingUpdate,
          response: { 200: Balancing },
        },
      },
      async (request, reply) => {
        const before = await service.get()
        requireIfMatch(request, before.revision)
        const { balancing, revision } = await service.update(request.body, before.revision)
        reply.header('etag', etagOf(revision))
        return balancing
      },
    )
    api.post(
      `${path}/actions/apply`,
      {
        config: { permission: 'vms:write', audit: 'cluster.balancing.apply' },
        schema: {
          operationId: 'applyLoadBalancing',
          tags,
          summary: 'Apply recommended migrations',
          body: BalancingApply,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await service.apply(request.body.vmIds, requestor))
      },
    )
  }
