import { Readable } from 'node:stream'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { HostUpdate, UpdateFetchRequest, UpdateInstallRequest } from './update.schema.ts'
import type { UpdateService } from './update.service.ts'

const MAX_BUNDLE_BYTES = 16 * 1024 ** 3

/** Only this route accepts a binary stream as its body. */
function receiveRoute(service: UpdateService): Routes {
  return api => {
    const { route } = operationsOf(api, 'updates')

    streamBodies(api)
    route('POST /hosts/:id/update/bundle', {
      operationId: 'uploadUpdateBundle',
      summary: 'Upload an update; it is verified while it arrives and can be installed afterwards',
      consumes: [BYTES],
      body: z.unknown().meta({ type: 'string', format: 'binary' }),
      response: HostUpdate,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.upload',
      idempotent: false,
      bodyLimit: MAX_BUNDLE_BYTES,
      run: async ({ id, body }) => {
        if (!(body instanceof Readable)) {
          throw new ApiError('unsupported_media_type', `Upload the update as ${BYTES}.`)
        }
        endWithResponse(body)
        return await service.receive(id, body)
      },
    })
  }
}

/** `/hosts/{id}/update`: installed versions of a host, and its updates. */
export function updateRoutes(service: UpdateService): Routes {
  return async api => {
    const { route, task } = operationsOf(api, 'updates')

    route('GET /hosts/:id/update', {
      operationId: 'getHostUpdate',
      summary: 'Get the versions of a host, and the result of the last update',
      response: HostUpdate,
      permission: 'hosts:read',
      sites: 'open',
      run: ({ id }) => service.get(id),
    })

    route('GET /hosts/:id/update/bundle/content', {
      operationId: 'downloadUpdateBundle',
      summary: 'Download the update that was uploaded and is not installed yet',
      produces: [BYTES],
      permission: 'settings:write',
      sites: 'open',
      // A HEAD request would open the file for nothing.
      exposeHeadRoute: false,
      run: async ({ id, reply }) => {
        const update = await service.open(id)
        if (update === undefined) throw new ApiError('not_found', 'There is no update on this host. Upload it again.')
        reply.header('content-type', BYTES).header('content-length', update.sizeBytes)
        return reply.send(update.file)
      },
    })

    route('DELETE /hosts/:id/update/bundle', {
      operationId: 'discardUpdateBundle',
      summary: 'Discard an update that was not installed',
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.discard',
      run: ({ id }) => service.discard(id),
    })

    task('POST /hosts/:id/update/actions/fetch', {
      operationId: 'fetchUpdateBundle',
      summary: 'Have the host download an update from a URL',
      body: UpdateFetchRequest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.fetch',
      run: ({ id, body, by }) => service.fetch(id, body.url, by),
    })

    task('POST /hosts/:id/update/actions/install', {
      operationId: 'installHostUpdate',
      summary: 'Write the update into the other slot; it takes effect at the next restart',
      body: UpdateInstallRequest,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.install',
      run: ({ id, body, by }) => service.install(id, body.allowOlder, by),
    })

    route('POST /hosts/:id/update/actions/start-other', {
      operationId: 'switchHostVersion',
      summary: 'Boot the other version at the next restart',
      response: HostUpdate,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.start-other',
      run: ({ id, by }) => service.startOther(id, by),
    })

    route('POST /hosts/:id/update/actions/confirm', {
      operationId: 'confirmHostUpdate',
      summary: 'Confirm the running version: the host no longer rolls back below its feature level',
      response: HostUpdate,
      permission: 'settings:write',
      sites: 'open',
      audit: 'update.confirm',
      run: ({ id }) => service.confirm(id),
    })

    const receive = receiveRoute(service)
    await api.register(async (scope: Api) => receive(scope))
  }
}
