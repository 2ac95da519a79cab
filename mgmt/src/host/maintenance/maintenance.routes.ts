import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { FORCE } from '../guest-shutdown/guest-shutdown.schema.ts'
import { HostMaintenancePreview } from './maintenance.schema.ts'
import type { MaintenanceService } from './maintenance.service.ts'

const PreviewQuery = z.object({
  copyDisks: z
    .enum(['true', 'false'])
    .default('false')
    .meta({
      description:
        'with `moveVms`, also migrate running VMs with local disks, by copying the disks to a local pool of ' +
        'another host',
    }),
})

const EnterQuery = z.strictObject({
  moveVms: z.enum(['true', 'false']).default('true').meta({
    description: 'migrate the VMs whose disks are in shared pools to other hosts; with false, all VMs are shut down',
  }),
  ...PreviewQuery.shape,
  maxShutdowns: z.coerce.number().int().min(0).optional().meta({
    description:
      'accepts the shutdown of this many VMs that cannot be live migrated; if more are left, the task fails and shuts none down. Without it, each shutdown is the loss `uptime`',
  }),
  force: z.enum(['true', 'false']).default('false').meta(FORCE),
})

const ExitQuery = z.object({
  returnVms: z.enum(['true', 'false']).default('true').meta({
    description: 'migrate the evacuated VMs back, except those that were migrated again or pinned to other hosts since',
  }),
})

/** `/hosts/{id}/actions/…-maintenance`. The status is part of the host's state. */
export const maintenanceRoutes =
  (service: MaintenanceService): Routes =>
  api => {
    api.get(
      '/hosts/:id/maintenance',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'previewHostMaintenance',
          tags: ['hosts'],
          summary: 'Preview which VMs can be migrated for maintenance mode, or list those shut down for it',
          params: IdParams,
          querystring: PreviewQuery,
          response: { 200: HostMaintenancePreview },
        },
      },
      async request => await service.preview(request.params.id, { copyDisks: request.query.copyDisks === 'true' }),
    )

    api.post(
      '/hosts/:id/actions/enter-maintenance',
      {
        config: { permission: 'hosts:power', audit: 'host.enter-maintenance' },
        schema: {
          operationId: 'enterHostMaintenance',
          tags: ['hosts'],
          summary:
            'Enter maintenance mode: migrate or shut down the VMs of a host, and prevent creating or starting VMs ' +
            'there',
          params: IdParams,
          querystring: EnterQuery,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { moveVms, copyDisks, maxShutdowns, force } = request.query
        const options = {
          moveVms: moveVms === 'true',
          copyDisks: copyDisks === 'true',
          maxShutdowns,
          force: force === 'true',
        }
        return accepted(reply, await service.enter(request.params.id, requestor, options))
      },
    )

    api.post(
      '/hosts/:id/actions/exit-maintenance',
      {
        config: { permission: 'hosts:power', audit: 'host.exit-maintenance' },
        schema: {
          operationId: 'exitHostMaintenance',
          tags: ['hosts'],
          summary: 'Exit maintenance mode, and start the VMs that were shut down for it',
          params: IdParams,
          querystring: ExitQuery,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const options = { returnVms: request.query.returnVms === 'true' }
        return accepted(reply, await service.exit(request.params.id, requestor, options))
      },
    )
  }
