import type { FastifyRequest } from 'fastify'
import { requestorOf } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Folder, FolderCreate, FolderDeleteQuery, FolderUpdate } from '../../model/folders/folder.schema.ts'
import type { FolderService } from './folder.service.ts'

const movesContents = ({ query }: FastifyRequest) => FolderDeleteQuery.parse(query).moveContents === 'true'

/** `/folders`: a tree that organises VMs. A VM names its folder in its config. */
export const folderRoutes = (folders: FolderService): Routes =>
  resourceRoutes(folders, {
    tag: 'vms',
    item: Folder,
    create: FolderCreate,
    update: FolderUpdate,
    sites: 'open',
    members: { list: 'any', create: 'new', get: 'resource', update: 'resource', delete: 'resource', shows: 'folders' },
    deleteQuery: FolderDeleteQuery,
    remove: (id, request) => folders.remove(id, movesContents(request), requestorOf(request)),
    previewsDeletion: (id, request) => folders.checkRemoval(id, movesContents(request), requestorOf(request)),
    summaries: {
      list: 'List VM folders',
      create: 'Create a VM folder',
      update: 'Rename a folder, or move it with its contents',
      delete: 'Delete a folder that no backup job, schedule or grant selects',
    },
  })
