import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { starterOf } from './plan.routes.ts'
import { VmReverseReplication, VmSiteFailover, VmUndoFailover } from './plan.schema.ts'
import type { VmFailovers } from './vm-failover.ts'

export function vmFailoverRoutes(failovers: VmFailovers): Routes {
  const common = { params: IdParams }
  return api => {
    const { route, task } = operationsOf(api, 'vms')

    route('GET /vms/:id/site-failover', {
      ...common,
      operationId: 'getVmSiteFailover',
      summary: 'Get whether a VM has failed over to or from another site',
      response: VmSiteFailover,
      permission: 'backups:read',
      sites: 'open',
      run: ({ id }) => failovers.describe(id),
    })

    task('POST /vms/:id/actions/undo-failover', {
      ...common,
      operationId: 'undoVmFailover',
      summary: 'Give a VM that has failed over back to its former site, as it was there',
      body: VmUndoFailover,
      permission: 'backups:write',
      sites: 'open',
      audit: 'vm.undo-failover',
      run: ({ id, body, request }) => failovers.undo(id, body, starterOf(request)),
    })

    task('POST /vms/:id/actions/reverse-replication', {
      ...common,
      operationId: 'reverseVmReplication',
      summary: 'Replicate a VM that has failed over to its former site',
      body: VmReverseReplication,
      permission: 'backups:write',
      sites: 'open',
      audit: 'vm.reverse-replication',
      run: ({ id, body, request }) => failovers.reverse(id, body, starterOf(request)),
    })
  }
}
