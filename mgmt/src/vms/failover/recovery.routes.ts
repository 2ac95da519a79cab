import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { VmRecovery, VmRecoveryPreview, VmRecoveryQuery } from './recovery.schema.ts'
import type { VmRecoveryService } from './recovery.ts'

/** The recovery of the VMs of a failed host. Any other host serves it. */
export const vmRecoveryRoutes =
  (service: VmRecoveryService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'cluster')

    route('GET /cluster/members/:id/vm-recovery', {
      operationId: 'previewVmRecovery',
      summary: 'Preview which VMs and templates of a failed host can be recovered on other hosts',
      query: VmRecoveryQuery,
      response: VmRecoveryPreview,
      permission: 'vms:read',
      sites: 'open',
      run: ({ id, query }) => service.preview(id, { ...query, start: query.start === 'true' }),
    })
    task('POST /cluster/members/:id/actions/recover-vms', {
      operationId: 'recoverVms',
      summary: 'Recover VMs and templates of a failed host on other hosts',
      body: VmRecovery,
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.recover-vms',
      about: 'id',
      run: ({ id, body, by }) => service.recover(id, body, by),
    })
  }
