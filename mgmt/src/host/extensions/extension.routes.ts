import { Readable } from 'node:stream'
import { z } from 'zod'
import { IdParams } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { ExtensionParams, ExtensionQuery, HostExtensions } from './extension.schema.ts'
import type { ExtensionService } from './extension.service.ts'

const tags = ['updates']
const MAX_BYTES = 1024 ** 3

/** `/hosts/{id}/extensions`: system extensions, which only some hosts use. */
export const extensionRoutes =
  (service: ExtensionService): Routes =>
  async api => {
    api.get(
      '/hosts/:id/extensions',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listHostExtensions',
          tags,
          summary: 'List the system extensions of a host',
          params: IdParams,
          response: { 200: HostExtensions },
        },
      },
      async request => ({ items: await service.list(request.params.id) }),
    )
    api.get(
      '/hosts/:id/extensions/:name/content',
      {
        // A HEAD request would open the file for nothing.
        exposeHeadRoute: false,
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'downloadHostExtension',
          tags,
          summary: 'Download a system extension, to upload it to a host outside the cluster',
          produces: [BYTES],
          params: ExtensionParams,
          querystring: ExtensionQuery,
        },
      },
      async (request, reply) => {
        const { id, name } = request.params
        const file = await service.open(id, name, request.query.version)
        return reply.header('content-type', BYTES).send(file)
      },
    )
    await api.register(async (scope: Api) => {
      streamBodies(scope)
      scope.post(
        '/hosts/:id/extensions',
        {
          config: { permission: 'settings:write', audit: 'extension.upload', idempotent: false },
          schema: {
            operationId: 'uploadHostExtension',
            tags,
            summary: 'Upload a system extension; it is verified during the upload',
            params: IdParams,
            consumes: [BYTES],
            body: z.unknown().meta({ type: 'string', format: 'binary' }),
            response: { 200: HostExtensions },
          },
          bodyLimit: MAX_BYTES,
        },
        async request => {
          const { body } = request
          if (!(body instanceof Readable)) {
            throw new ApiError('unsupported_media_type', `Upload the system extension as ${BYTES}.`)
          }
          endWithResponse(body)
          return { items: await service.receive(request.params.id, body) }
        },
      )
    })
  }
