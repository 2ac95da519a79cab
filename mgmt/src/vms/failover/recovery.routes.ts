import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { VmRecovery, VmRecoveryPreview, VmRecoveryQuery } from './recovery.schema.ts'
import type { VmRecoveryService } from './recovery.ts'

const tags = ['cluster']

/** The recovery of the VMs of a failed host. Any other host serves it. */
export const vmRecoveryRoutes =
  (service: VmRecoveryService): Routes =>
  api => {
    api.get(
      '/cluster/members/:id/vm-recovery',
      {
        config: { permission: 'vms:read' },
        schema: {
          operationId: 'previewVmRecovery',
          tags,
          summary: 'Preview which VMs and templates of a failed host can be recovered on other hosts',
          params: IdParams,
          querystring: VmRecoveryQuery,
          response: { 200: VmRecoveryPreview },
        },
      },
      async ({ params, query }) => await service.preview(params.id, { ...query, start: query.start === 'true' }),
    )
    api.post(
      '/cluster/members/:id/actions/recover-vms',
      {
        config: { permission: 'settings:write', audit: 'cluster.recover-vms' },
        schema: {
          operationId: 'recoverVms',
          tags,
          summary: 'Recover VMs and templates of a failed host on other hosts',
          params: IdParams,
          body: VmRecovery,
          response: { 202: TaskAccepted },
        },
      },
      async ({ params, body, principal }, reply) =>
        accepted(reply, await service.recover(params.id, body, { name: principal?.name ?? 'unknown' }), params.id),
    )
  }
