import { Readable } from 'node:stream'
import { z } from 'zod'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { ExtensionParams, ExtensionQuery, HostExtensions } from './extension.schema.ts'
import type { ExtensionService } from './extension.service.ts'

const MAX_BYTES = 1024 ** 3

/** `/hosts/{id}/extensions`: system extensions, which only some hosts use. */
export const extensionRoutes =
  (service: ExtensionService): Routes =>
  async api => {
    const { route } = operationsOf(api, 'updates')

    route('GET /hosts/:id/extensions', {
      operationId: 'listHostExtensions',
      summary: 'List the system extensions of a host',
      response: HostExtensions,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await service.list(id) }),
    })
    route('GET /hosts/:id/extensions/:name/content', {
      operationId: 'downloadHostExtension',
      summary: 'Download a system extension, to upload it to a host outside the cluster',
      produces: [BYTES],
      params: ExtensionParams,
      query: ExtensionQuery,
      permission: 'hosts:read',
      sites: 'open',
      // A HEAD request would open the file for nothing.
      exposeHeadRoute: false,
      run: async ({ id, name, query, reply }) => {
        const file = await service.open(id, name, query.version)
        return reply.header('content-type', BYTES).send(file)
      },
    })
    await api.register(async (scope: Api) => {
      const { route } = operationsOf(scope, 'updates')

      streamBodies(scope)
      route('POST /hosts/:id/extensions', {
        operationId: 'uploadHostExtension',
        summary: 'Upload a system extension; it is verified during the upload',
        consumes: [BYTES],
        body: z.unknown().meta({ type: 'string', format: 'binary' }),
        response: HostExtensions,
        permission: 'settings:write',
        sites: 'open',
        audit: 'extension.upload',
        idempotent: false,
        bodyLimit: MAX_BYTES,
        run: async ({ id, body }) => {
          if (!(body instanceof Readable)) {
            throw new ApiError('unsupported_media_type', `Upload the system extension as ${BYTES}.`)
          }
          endWithResponse(body)
          return { items: await service.receive(id, body) }
        },
      })
    })
  }
