import { requestorOf } from '../../core/api/access.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { Folder, FolderCreate, FolderDeleteQuery, FolderUpdate } from '../../model/folders/folder.schema.ts'
import type { FolderService } from './folder.service.ts'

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
    remove: (id, request) =>
      folders.remove(id, FolderDeleteQuery.parse(request.query).moveContents === 'true', requestorOf(request)),
    summaries: {
      list: 'List VM folders',
      create: 'Create a VM folder',
      update: 'Rename a folder, or move it with its contents',
      delete: 'Delete a folder that no backup job, schedule or grant selects',
    },
  })
