import { Readable } from 'node:stream'
import { z } from 'zod'
import { listedFor } from '../../core/api/access.ts'
import { ProjectListQuery } from '../../core/api/common.schema.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Api, Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { BYTES, endWithResponse, streamBodies } from '../../core/api/stream-body.ts'
import { Upload, UploadCreate, UploadList } from '../storage.schema.ts'
import type { UploadService } from './upload.service.ts'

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
    const { route } = operationsOf(api, 'uploads')

    streamBodies(api)

    route('PATCH /uploads/:id', {
      operationId: 'appendUpload',
      summary: 'Send data for an upload',
      description:
        'Appends the body at `Upload-Offset`, which must equal the current offset of the upload. The response contains the new offset; all data up to it is on disk.',
      headers: AppendHeaders,
      consumes: [BYTES],
      body: Bytes,
      sets: ['Upload-Offset'],
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'upload.append',
      // Streamed bodies are limited by the declared size, not by the limit for buffered ones.
      bodyLimit: MAX_PIECE_BYTES,
      run: async ({ id, body, headers, reply }) => {
        if (!(body instanceof Readable)) {
          throw new ApiError('unsupported_media_type', `Send the bytes as ${BYTES}.`)
        }
        const length = headers['content-length']
        const expected = length === undefined ? undefined : Number(length)
        endWithResponse(body)
        const offset = await uploads.append(id, headers['upload-offset'], expected, body)
        reply.header('upload-offset', String(offset))
      },
    })
  }
}

/** `/uploads`: create, send, resume, complete. See `Upload` for the protocol. */
export function uploadRoutes(uploads: UploadService): Routes {
  return async api => {
    const { route, task } = operationsOf(api, 'uploads')

    route('GET /uploads', {
      operationId: 'listUploads',
      summary: 'List unfinished uploads',
      query: ProjectListQuery,
      response: UploadList,
      permission: 'storage:read',
      sites: 'open',
      members: 'any',
      shows: 'uploads',
      run: async ({ query, request }) => {
        const isListed = listedFor(request)
        return await paginateAll(
          (await uploads.list()).filter(isListed),
          (await fromOtherHosts<Upload>(request, 'uploads')).filter(isListed),
          query,
          uploads.view,
        )
      },
    })

    route('POST /uploads', {
      operationId: 'createUpload',
      summary: 'Create an upload',
      body: UploadCreate,
      response: { 201: Upload },
      sets: ['Location', 'Upload-Offset'],
      permission: 'volumes:write',
      sites: 'open',
      members: 'new',
      audit: 'upload.create',
      run: async ({ body, reply }) => {
        const upload = await uploads.view(await uploads.announce(body))
        reply.header('location', `/api/v1/uploads/${upload.id}`).header('upload-offset', '0')
        return upload
      },
    })

    route('GET /uploads/:id', {
      operationId: 'getUpload',
      summary: 'Get an unfinished upload',
      response: Upload,
      sets: ['Upload-Offset'],
      permission: 'storage:read',
      sites: 'open',
      members: 'resource',
      run: async ({ id, reply }) => {
        const upload = await uploads.view(await uploads.get(id))
        reply.header('upload-offset', String(upload.offset))
        return upload
      },
    })

    task('POST /uploads/:id/actions/complete', {
      operationId: 'completeUpload',
      summary: 'Verify an upload and create the image',
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'upload.complete',
      run: async ({ id, by }) => {
        const { task, imageId } = await uploads.complete(id, by)
        return { task, resourceId: imageId }
      },
    })

    route('DELETE /uploads/:id', {
      operationId: 'cancelUpload',
      summary: 'Cancel an upload',
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'upload.delete',
      run: ({ id }) => uploads.remove(id),
    })

    const append = appendRoute(uploads)
    await api.register(async (scope: Api) => append(scope))
  }
}
