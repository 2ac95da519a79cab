import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { HostMirror, ReplaceMirrorDisk } from './mirror.schema.ts'
import type { MirrorService } from './mirror.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/mirror`: the boot mirror of a host. */
export const mirrorRoutes =
  (service: MirrorService): Routes =>
  api => {
    api.get(
      '/hosts/:id/mirror',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getBootMirror',
          tags,
          summary: 'Get the boot mirror of a host',
          params: IdParams,
          response: { 200: HostMirror },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.post(
      '/hosts/:id/mirror/actions/replace',
      {
        config: { permission: 'settings:write', audit: 'host.replace-mirror-disk' },
        schema: {
          operationId: 'replaceBootMirrorDisk',
          tags,
          summary: 'Erase a disk and add it to the boot mirror in place of the missing one',
          params: IdParams,
          body: ReplaceMirrorDisk,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await service.replace(request.params.id, request.body, requestor))
      },
    )
  }
