import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { HostStorageAdapters } from './adapter.schema.ts'
import type { AdapterService } from './adapter.service.ts'

const tags = ['hosts']

export const adapterRoutes =
  (service: AdapterService): Routes =>
  api => {
    api.get(
      '/hosts/:id/storage-adapters',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostStorageAdapters',
          tags,
          summary: 'Get the Fibre Channel and SAS adapters of a host, and the paths to their disks',
          params: IdParams,
          response: { 200: HostStorageAdapters },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.post(
      '/hosts/:id/storage-adapters/actions/rescan',
      {
        config: { permission: 'settings:write', audit: 'host.rescan-adapters' },
        schema: {
          operationId: 'rescanHostStorageAdapters',
          tags,
          summary: 'Rescan the Fibre Channel and SAS adapters of a host for new disks and sizes',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.rescan(request.params.id, { name: request.principal?.name ?? 'unknown' })),
    )
  }
