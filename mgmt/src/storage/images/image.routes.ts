import { listedFor } from '../../core/api/access.ts'
import { ProjectListQuery } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { fromOtherHosts } from '../../core/api/other-hosts.ts'
import { paginateAll } from '../../core/api/page.ts'
import { BYTES } from '../../core/api/stream-body.ts'
import { Image, ImageCopy, ImageList, ImageUpdate } from '../storage.schema.ts'
import type { StorageService } from '../storage.service.ts'
import { digestField } from './image.peers.ts'

/** `/images`: ISOs and disk images, which are created from uploads. */
export function imageRoutes({ images, imageCopies }: Pick<StorageService, 'images' | 'imageCopies'>): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'images')

    route('GET /images', {
      operationId: 'listImages',
      summary: 'List images',
      query: ProjectListQuery,
      response: ImageList,
      permission: 'storage:read',
      sites: 'open',
      members: 'any',
      shows: 'images',
      run: async ({ query, request }) => {
        const records = (await images.list()).filter(record => record.phase === 'ready')
        const others = (await fromOtherHosts<Image>(request, 'images')).map(images.withCurrentUse)
        const isListed = listedFor(request)
        return await paginateAll(records.filter(isListed), others.filter(isListed), query, images.view)
      },
    })

    route('GET /images/:id', {
      operationId: 'getImage',
      summary: 'Get an image',
      response: Image,
      sets: ['ETag'],
      permission: 'storage:read',
      sites: 'open',
      members: 'visible',
      shows: 'images',
      run: async ({ id, etag }) => {
        const record = await images.get(id)
        etag(record.revision)
        return images.view(record)
      },
    })

    route('PATCH /images/:id', {
      operationId: 'updateImage',
      summary: 'Rename or describe an image',
      body: ImageUpdate,
      response: Image,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      shows: 'images',
      audit: 'image.update',
      run: async ({ id, body, ifMatch, etag }) => {
        const { revision } = await images.get(id)
        ifMatch(revision)
        const record = await images.update(id, body, revision)
        etag(record.revision)
        return images.view(record)
      },
    })

    route('GET /images/:id/content', {
      operationId: 'downloadImage',
      summary: 'Download an image file; its SHA-256 follows in the `Repr-Digest` trailer',
      produces: [BYTES],
      permission: 'volumes:write',
      sites: 'open',
      audit: 'image.fetch',
      // A HEAD request would read the whole file needlessly.
      exposeHeadRoute: false,
      run: async ({ id, reply }) => {
        const { body, sha256 } = await imageCopies.content(id)
        reply.trailer('repr-digest', async () => digestField(sha256() ?? ''))
        return reply.header('content-type', BYTES).send(body)
      },
    })

    task('POST /images/:id/actions/copy', {
      operationId: 'copyImage',
      summary: 'Copy an image to another pool, such as a shared one; it keeps its id',
      body: ImageCopy,
      permission: 'volumes:write',
      sites: 'open',
      audit: 'image.copy',
      servedBy: 'chosen',
      about: 'id',
      run: ({ id, body, by }) => imageCopies.copy(id, body.poolId, by),
    })

    route('POST /images/:id/actions/remove-copy', {
      operationId: 'removeImageCopy',
      summary: 'Delete the copy of an image in a pool',
      body: ImageCopy,
      permission: 'volumes:write',
      sites: 'open',
      audit: 'image.remove-copy',
      run: ({ id, body }) => imageCopies.removeCopy(id, body.poolId),
    })

    route('DELETE /images/:id', {
      operationId: 'deleteImage',
      summary: 'Delete an image',
      ifMatch: 'required',
      permission: 'volumes:write',
      sites: 'open',
      members: 'resource',
      audit: 'image.delete',
      run: async ({ id, ifMatch }) => {
        const { revision } = await images.get(id)
        ifMatch(revision)
        await images.remove(id, revision)
      },
    })
  }
}
