import { z } from 'zod'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { IdParams, ProjectListQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { BYTES } from '../../core/api/stream-body.ts'
import { Image, ImageCopy, ImageList, ImageUpdate } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { digestField } from './image.peers.ts'

const tags = ['images']

/** `/images`: ISOs and disk images, which are created from uploads. */
export function imageRoutes({ images, imageCopies }: Pick<StorageService, 'images' | 'imageCopies'>): Routes {
  return api => {
    api.get(
      '/images',
      {
        schema: {
          operationId: 'listImages',
          tags,
          summary: 'List images',
          querystring: ProjectListQuery,
          response: { 200: ImageList },
        },
        config: { permission: 'storage:read' },
      },
      async request => {
        const records = (await images.list()).filter(record => record.phase === 'ready')
        const others = (await fromOtherHosts<Image>(request, 'images')).map(images.withCurrentUse)
        const isListed = listedFor(request)
        return await paginateAll(records.filter(isListed), others.filter(isListed), request.query, images.view)
      },
    )

    api.get(
      '/images/:id',
      {
        schema: { operationId: 'getImage', tags, summary: 'Get an image', params: IdParams, response: { 200: Image } },
        config: { permission: 'storage:read' },
      },
      async (request, reply) => {
        const record = await images.get(request.params.id)
        reply.header('etag', etagOf(record.revision))
        return images.view(record)
      },
    )

    api.patch(
      '/images/:id',
      {
        schema: {
          operationId: 'updateImage',
          tags,
          summary: 'Rename or describe an image',
          params: IdParams,
          body: ImageUpdate,
          response: { 200: Image },
        },
        config: { permission: 'volumes:write', audit: 'image.update' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await images.get(id)
        requireIfMatch(request, revision)
        const record = await images.update(id, request.body, revision)
        reply.header('etag', etagOf(record.revision))
        return images.view(record)
      },
    )

    api.get(
      '/images/:id/content',
      {
        // A HEAD request would read the whole file needlessly.
        exposeHeadRoute: false,
        schema: {
          operationId: 'downloadImage',
          tags,
          summary: 'Download an image file; its SHA-256 follows in the `Repr-Digest` trailer',
          produces: [BYTES],
          params: IdParams,
        },
        config: { permission: 'volumes:write', audit: 'image.fetch' },
      },
      async (request, reply) => {
        const { body, sha256 } = await imageCopies.content(request.params.id)
        reply.trailer('repr-digest', async () => digestField(sha256() ?? ''))
        return reply.header('content-type', BYTES).send(body)
      },
    )

    api.post(
      '/images/:id/actions/copy',
      {
        schema: {
          operationId: 'copyImage',
          tags,
          summary: 'Copy an image to another pool, such as a shared one; it keeps its id',
          params: IdParams,
          body: ImageCopy,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'volumes:write', audit: 'image.copy', servedBy: 'chosen' },
      },
      async (request, reply) => {
        const { id } = request.params
        const requestor = { name: request.principal?.name ?? 'unknown' }
        return accepted(reply, await imageCopies.copy(id, request.body.poolId, requestor), id)
      },
    )

    api.post(
      '/images/:id/actions/remove-copy',
      {
        schema: {
          operationId: 'removeImageCopy',
          tags,
          summary: 'Delete the copy of an image in a pool',
          params: IdParams,
          body: ImageCopy,
          response: { 204: z.null() },
        },
        config: { permission: 'volumes:write', audit: 'image.remove-copy' },
      },
      async (request, reply) => {
        await imageCopies.removeCopy(request.params.id, request.body.poolId)
        return reply.code(204).send(null)
      },
    )

    api.delete(
      '/images/:id',
      {
        schema: {
          operationId: 'deleteImage',
          tags,
          summary: 'Delete an image',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission: 'volumes:write', audit: 'image.delete' },
      },
      async (request, reply) => {
        const { id } = request.params
        const { revision } = await images.get(id)
        requireIfMatch(request, revision)
        await images.remove(id, revision)
        return reply.code(204).send(null)
      },
    )
  }
}
