import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { DiskParams, HostDisks, ReleaseDisk, WipeDisk } from './disk.schema.ts'
import type { DiskService } from './disk.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/disks`: the disks of a host. */
export const diskRoutes =
  (service: DiskService): Routes =>
  api => {
    api.get(
      '/hosts/:id/disks',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listHostDisks',
          tags,
          summary: 'List the disks of a host and their contents',
          params: IdParams,
          response: { 200: HostDisks },
        },
      },
      async request => ({ items: await service.list(request.params.id) }),
    )

    api.post(
      '/hosts/:id/disks/:disk/actions/wipe',
      {
        config: { permission: 'storage:write', audit: 'host.wipe-disk' },
        schema: {
          operationId: 'wipeHostDisk',
          tags,
          summary: 'Erase a disk that is not in use',
          params: DiskParams,
          body: WipeDisk,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, disk } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await service.wipe(id, disk, request.body, requestor))
      },
    )

    api.post(
      '/hosts/:id/disks/:disk/actions/release',
      {
        config: { permission: 'storage:write', audit: 'host.release-disk' },
        schema: {
          operationId: 'releaseHostDisk',
          tags,
          summary: 'Release a disk from its previous host, so that this host can use the pool on it',
          params: DiskParams,
          body: ReleaseDisk,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const { id, disk } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await service.release(id, disk, request.body, requestor))
      },
    )
  }
