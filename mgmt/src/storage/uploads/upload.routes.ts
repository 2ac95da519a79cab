import { Readable } from 'node:stream'
import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { IdParams, ProjectListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { Upload, UploadCreate, UploadList } from '../storage.schema.ts'
import type { UploadService } from './upload.service.ts'

const tags = ['uploads']
const MAX_PIECE_BYTES = 2 ** 44

const Offset = z
  .string()
  .regex(/^\d{1,15}$/, 'must be a number of bytes')
  .transform(Number)
const AppendHeaders = z.looseObject({ 'upload-offset': Offset })
/** Streamed, and only described for the API documentation. */
const Bytes = z.unknown().meta({ type: 'string', format: 'binary' })

/** Only `PATCH /uploads/{id}` accepts a binary stream as its body. */
function appendRoute(uploads: UploadService): Routes {
  return api => {
    streamBodies(api)

    api.patch(
      '/uploads/:id',
      {
        schema: {
          operationId: 'appendUpload',
          tags,
          summary: 'Send data for an upload',
          description:
            'Appends the body at `Upload-Offset`, which must equal the current offset of the upload. The response contains the new offset; all data up to it is on disk.',
          params: IdParams,
          headers: AppendHeaders,
          consumes: [BYTES],
          body: Bytes,
          response: { 204: z.null() },
        },
        // Streamed bodies are limited by the declared size, not by the limit for buffered ones.
        bodyLimit: MAX_PIECE_BYTES,
        config: { permission: 'volumes:write', audit: 'upload.append' },
      },
      async (request, reply) => {
        const { body } = request
        if (!(body instanceof Readable)) {
          throw new ApiError('unsupported_media_type', `Send the bytes as ${BYTES}.`)
        }
        const length = request.headers['content-length']
        const expected = length === undefined ? undefined : Number(length)
        endWithResponse(body)
        const offset = await uploads.append(request.params.id, request.headers['upload-offset'], expected, body)
        reply.header('upload-offset', String(offset))
        return reply.code(204).send(null)
      },
    )
  }
}

/** `/uploads`: create, send, resume, complete. See `Upload` for the protocol. */
export function uploadRoutes(uploads: UploadService): Routes {
  return async api => {
    api.get(
      '/uploads',
      {
        schema: {
          operationId: 'listUploads',
          tags,
          summary: 'List unfinished uploads',
          querystring: ProjectListQuery,
          response: { 200: UploadList },
        },
        config: { permission: 'storage:read' },
      },
      async request => {
        const isListed = listedFor(request)
        return await paginateAll(
          (await uploads.list()).filter(isListed),
          (await fromOtherHosts<Upload>(request, 'uploads')).filter(isListed),
          request.query,
          uploads.view,
        )
      },
    )

    api.post(
      '/uploads',
      {
        schema: {
          operationId: 'createUpload',
          tags,
          summary: 'Create an upload',
          body: UploadCreate,
          response: { 201: Upload },
        },
        config: { permission: 'volumes:write', audit: 'upload.create' },
      },
      async (request, reply) => {
        const upload = await uploads.view(await uploads.announce(request.body))
        reply.code(201).header('location', `/api/v1/uploads/${upload.id}`).header('upload-offset', '0')
        return upload
      },
    )

    api.get(
      '/uploads/:id',
      {
        schema: {
          operationId: 'getUpload',
          tags,
          summary: 'Get an unfinished upload',
          params: IdParams,
          response: { 200: Upload },
        },
        config: { permission: 'storage:read' },
      },
      async (request, reply) => {
        const upload = await uploads.view(await uploads.get(request.params.id))
        reply.header('upload-offset', String(upload.offset))
        return upload
      },
    )

    api.post(
      '/uploads/:id/actions/complete',
      {
        schema: {
          operationId: 'completeUpload',
          tags,
          summary: 'Verify an upload and create the image',
          params: IdParams,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'upload.complete' },
      },
      async (request, reply) => {
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const { task, imageId } = await uploads.complete(request.params.id, requestor)
        return accepted(reply, task, imageId)
      },
    )

    api.delete(
      '/uploads/:id',
      {
        schema: {
          operationId: 'cancelUpload',
          tags,
          summary: 'Cancel an upload',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission: 'volumes:write', audit: 'upload.delete' },
      },
      async (request, reply) => {
        await uploads.remove(request.params.id)
        return reply.code(204).send(null)
      },
    )

    const append = appendRoute(uploads)
    await api.register(async (scope: Api) => append(scope))
  }
}
