import { z } from 'zod'
import { IdParams, ListQuery } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
import { Folder, FolderCreate, FolderList, FolderUpdate } from './folder.schema.ts'
import type { FolderService } from './folder.service.ts'

const tags = ['vms']

/** `/folders`: a tree that organises VMs. A VM names its folder in its config. */
export function folderRoutes(folders: FolderService): Routes {
  return api => {
    api.get(
      '/folders',
      {
        schema: {
          operationId: 'listFolders',
          tags,
          summary: 'List VM folders',
          querystring: ListQuery,
          response: { 200: FolderList },
        },
        config: { permission: 'vms:read' },
      },
      async request => paginate((await folders.list()).map(folders.view), request.query, folder => folder.id),
    )

    api.post(
      '/folders',
      {
        schema: {
          operationId: 'createFolder',
          tags,
          summary: 'Create a VM folder',
          body: FolderCreate,
          response: { 201: Folder },
        },
        config: { permission: 'vms:write', audit: 'folder.create' },
      },
      async (request, reply) => {
        const folder = await folders.create(request.body)
        reply.code(201).header('location', `/api/v1/folders/${folder.id}`).header('etag', etagOf(folder.revision))
        return folders.view(folder)
      },
    )

    api.get(
      '/folders/:id',
      {
        schema: {
          operationId: 'getFolder',
          tags,
          summary: 'Get a folder',
          params: IdParams,
          response: { 200: Folder },
        },
        config: { permission: 'vms:read' },
      },
      async (request, reply) => {
        const folder = await folders.get(request.params.id)
        reply.header('etag', etagOf(folder.revision))
        return folders.view(folder)
      },
    )

    api.patch(
      '/folders/:id',
      {
        schema: {
          operationId: 'updateFolder',
          tags,
          summary: 'Rename a folder, or move it with its contents',
          params: IdParams,
          body: FolderUpdate,
          response: { 200: Folder },
        },
        config: { permission: 'vms:write', audit: 'folder.update' },
      },
      async (request, reply) => {
        const before = await folders.get(request.params.id)
        requireIfMatch(request, before.revision)
        const folder = await folders.update(before, request.body)
        reply.header('etag', etagOf(folder.revision))
        return folders.view(folder)
      },
    )

    api.delete(
      '/folders/:id',
      {
        schema: {
          operationId: 'deleteFolder',
          tags,
          summary: 'Delete an empty folder',
          params: IdParams,
          response: { 204: z.null() },
        },
        config: { permission: 'vms:write', audit: 'folder.delete' },
      },
      async (request, reply) => {
        const folder = await folders.get(request.params.id)
        requireIfMatch(request, folder.revision)
        await folders.remove(folder)
        return reply.code(204).send(null)
      },
    )
  }
}
