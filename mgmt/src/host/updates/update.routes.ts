import { Readable } from 'node:stream'
import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { HostUpdate, UpdateFetchRequest, UpdateInstallRequest } from './update.schema.ts'
import type { UpdateService } from './update.service.ts'

const tags = ['updates']
const MAX_BUNDLE_BYTES = 16 * 1024 ** 3
const requestorOf = (request: { principal?: { name: string } | undefined }) => ({
  name: request.principal?.name ?? 'unknown',
})

/** Only this route accepts a binary stream as its body. */
function receiveRoute(service: UpdateService): Routes {
  return api => {
    streamBodies(api)
    api.post(
      '/hosts/:id/update/bundle',
      {
        config: { permission: 'settings:write', audit: 'update.upload', idempotent: false },
        schema: {
          operationId: 'uploadUpdateBundle',
          tags,
          summary: 'Upload an update; it is verified while it arrives and can be installed afterwards',
          params: IdParams,
          consumes: [BYTES],
          body: z.unknown().meta({ type: 'string', format: 'binary' }),
          response: { 200: HostUpdate },
        },
        bodyLimit: MAX_BUNDLE_BYTES,
      },
      async request => {
        const { body } = request
        if (!(body instanceof Readable)) {
          throw new ApiError('unsupported_media_type', `Upload the update as ${BYTES}.`)
        }
        endWithResponse(body)
        return await service.receive(request.params.id, body)
      },
    )
  }
}

/** `/hosts/{id}/update`: installed versions of a host, and its updates. */
export function updateRoutes(service: UpdateService): Routes {
  return async api => {
    api.get(
      '/hosts/:id/update',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostUpdate',
          tags,
          summary: 'Get the versions of a host, and the result of the last update',
          params: IdParams,
          response: { 200: HostUpdate },
        },
      },
      async request => await service.get(request.params.id),
    )

    api.get(
      '/hosts/:id/update/bundle/content',
      {
        // A HEAD request would open the file for nothing.
        exposeHeadRoute: false,
        config: { permission: 'settings:write' },
        schema: {
          operationId: 'downloadUpdateBundle',
          tags,
          summary: 'Download the update that was uploaded and is not installed yet',
          produces: [BYTES],
          params: IdParams,
        },
      },
      async (request, reply) => {
        const update = await service.open(request.params.id)
        if (update === undefined) throw new ApiError('not_found', 'There is no update on this host. Upload it again.')
        reply.header('content-type', BYTES).header('content-length', update.sizeBytes)
        return reply.send(update.file)
      },
    )

    api.delete(
      '/hosts/:id/update/bundle',
      {
        config: { permission: 'settings:write', audit: 'update.discard' },
        schema: {
          operationId: 'discardUpdateBundle',
          tags,
          summary: 'Discard an update that was not installed',
          params: IdParams,
          response: { 204: z.null() },
        },
      },
      async (request, reply) => {
        await service.discard(request.params.id)
        return reply.code(204).send(null)
      },
    )

    api.post(
      '/hosts/:id/update/actions/fetch',
      {
        config: { permission: 'settings:write', audit: 'update.fetch' },
        schema: {
          operationId: 'fetchUpdateBundle',
          tags,
          summary: 'Have the host download an update from a URL',
          params: IdParams,
          body: UpdateFetchRequest,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.fetch(request.params.id, request.body.url, requestorOf(request))),
    )

    api.post(
      '/hosts/:id/update/actions/install',
      {
        config: { permission: 'settings:write', audit: 'update.install' },
        schema: {
          operationId: 'installHostUpdate',
          tags,
          summary: 'Write the update into the other slot; it takes effect at the next restart',
          params: IdParams,
          body: UpdateInstallRequest,
          response: { 202: TaskAccepted },
        },
      },
      async (request, reply) =>
        accepted(reply, await service.install(request.params.id, request.body.allowOlder, requestorOf(request))),
    )

    api.post(
      '/hosts/:id/update/actions/start-other',
      {
        config: { permission: 'settings:write', audit: 'update.start-other' },
        schema: {
          operationId: 'switchHostVersion',
          tags,
          summary: 'Boot the other version at the next restart',
          params: IdParams,
          response: { 200: HostUpdate },
        },
      },
      async request => await service.startOther(request.params.id, requestorOf(request)),
    )

    api.post(
      '/hosts/:id/update/actions/confirm',
      {
        config: { permission: 'settings:write', audit: 'update.confirm' },
        schema: {
          tags,
          operationId: 'confirmHostUpdate',
          summary: 'Confirm the running version: the host no longer rolls back below its feature level',
          params: IdParams,
          response: { 200: HostUpdate },
        },
      },
      async request => await service.confirm(request.params.id),
    )

    const receive = receiveRoute(service)
    await api.register(async (scope: Api) => receive(scope))
  }
}
