import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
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
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/maintenance', {
      operationId: 'previewHostMaintenance',
      summary: 'Preview which VMs can be migrated for maintenance mode, or list those shut down for it',
      query: PreviewQuery,
      response: HostMaintenancePreview,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id, query }) => service.preview(id, { copyDisks: query.copyDisks === 'true' }),
    })

    task('POST /hosts/:id/actions/enter-maintenance', {
      operationId: 'enterHostMaintenance',
      summary:
        'Enter maintenance mode: migrate or shut down the VMs of a host, and prevent creating or starting VMs ' +
        'there',
      query: EnterQuery,
      permission: 'hosts:power',
      sites: 'open',
      audit: 'host.enter-maintenance',
      run: async ({ id, query, by }) => {
        const { moveVms, copyDisks, maxShutdowns, force } = query
        const options = {
          moveVms: moveVms === 'true',
          copyDisks: copyDisks === 'true',
          maxShutdowns,
          force: force === 'true',
        }
        return await service.enter(id, by, options)
      },
    })

    task('POST /hosts/:id/actions/exit-maintenance', {
      operationId: 'exitHostMaintenance',
      summary: 'Exit maintenance mode, and start the VMs that were shut down for it',
      query: ExitQuery,
      permission: 'hosts:power',
      sites: 'open',
      audit: 'host.exit-maintenance',
      run: async ({ id, query, by }) => {
        const options = { returnVms: query.returnVms === 'true' }
        return await service.exit(id, by, options)
      },
    })
  }
