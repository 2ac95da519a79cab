import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { starterOf } from './plan.routes.ts'
import { VmReverseReplication, VmSiteFailover, VmUndoFailover } from './plan.schema.ts'
import type { VmFailovers } from './vm-failover.ts'

export function vmFailoverRoutes(failovers: VmFailovers): Routes {
  const common = { tags: ['vms'], params: IdParams }
  return api => {
    api.get(
      '/vms/:id/site-failover',
      {
        schema: {
          ...common,
          operationId: 'getVmSiteFailover',
          summary: 'Get whether a VM has failed over to or from another site',
          response: { 200: VmSiteFailover },
        },
        config: { permission: 'backups:read' },
      },
      request => failovers.describe(request.params.id),
    )

    api.post(
      '/vms/:id/actions/undo-failover',
      {
        schema: {
          ...common,
          operationId: 'undoVmFailover',
          summary: 'Give a VM that has failed over back to its former site, as it was there',
          body: VmUndoFailover,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'vm.undo-failover' },
      },
      async (request, reply) =>
        accepted(reply, await failovers.undo(request.params.id, request.body, starterOf(request))),
    )

    api.post(
      '/vms/:id/actions/reverse-replication',
      {
        schema: {
          ...common,
          operationId: 'reverseVmReplication',
          summary: 'Replicate a VM that has failed over to its former site',
          body: VmReverseReplication,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'vm.reverse-replication' },
      },
      async (request, reply) =>
        accepted(reply, await failovers.reverse(request.params.id, request.body, starterOf(request))),
    )
  }
}
