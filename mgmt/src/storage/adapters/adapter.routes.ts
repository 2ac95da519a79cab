import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { HostStorageAdapters } from './adapter.schema.ts'
import type { AdapterService } from './adapter.service.ts'

export const adapterRoutes =
  (service: AdapterService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/storage-adapters', {
      operationId: 'getHostStorageAdapters',
      summary: 'Get the Fibre Channel and SAS adapters of a host, and the paths to their disks',
      response: HostStorageAdapters,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    task('POST /hosts/:id/storage-adapters/actions/rescan', {
      operationId: 'rescanHostStorageAdapters',
      summary: 'Rescan the Fibre Channel and SAS adapters of a host for new disks and sizes',
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.rescan-adapters',
      run: ({ id, by }) => service.rescan(id, by),
    })
  }
