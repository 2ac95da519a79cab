import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { HostMirror, ReplaceMirrorDisk } from './mirror.schema.ts'
import type { MirrorService } from './mirror.service.ts'

/** `/hosts/{id}/mirror`: the boot mirror of a host. */
export const mirrorRoutes =
  (service: MirrorService): Routes =>
  api => {
    const { route, task } = operationsOf(api, 'hosts')

    route('GET /hosts/:id/mirror', {
      operationId: 'getBootMirror',
      summary: 'Get the boot mirror of a host',
      response: HostMirror,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    task('POST /hosts/:id/mirror/actions/replace', {
      operationId: 'replaceBootMirrorDisk',
      summary: 'Erase a disk and add it to the boot mirror in place of the missing one',
      body: ReplaceMirrorDisk,
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.replace-mirror-disk',
      run: ({ id, body, by }) => service.replace(id, body, by),
    })
  }
