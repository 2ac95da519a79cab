import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { DiskParams, HostDisks, ReleaseDisk, WipeDisk } from './disk.schema.ts'
import type { DiskService } from './disk.service.ts'

/** `/hosts/{id}/disks`: the disks of a host. */
export const diskRoutes =
  (service: DiskService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/disks', {
      operationId: 'listHostDisks',
      summary: 'List the disks of a host and their contents',
      response: HostDisks,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await service.list(id) }),
    })

    task('POST /hosts/:id/disks/:disk/actions/wipe', {
      operationId: 'wipeHostDisk',
      summary: 'Erase the partitions of a disk that is not in use, without overwriting its data',
      params: DiskParams,
      body: WipeDisk,
      permission: 'storage:write',
      sites: 'open',
      audit: 'host.wipe-disk',
      run: ({ id, disk, body, by }) => service.wipe(id, disk, body, by),
    })

    task('POST /hosts/:id/disks/:disk/actions/release', {
      operationId: 'releaseHostDisk',
      summary: 'Release a disk from its previous host, so that this host can use the pool on it',
      params: DiskParams,
      body: ReleaseDisk,
      permission: 'storage:write',
      sites: 'open',
      audit: 'host.release-disk',
      run: ({ id, disk, body, by }) => service.release(id, disk, body, by),
    })
  }
