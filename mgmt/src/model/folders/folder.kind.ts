import { ApiError } from '../../core/api/errors.ts'
import { defineKind } from '../../core/kinds/declarations.ts'
import { Folder, FolderName } from './folder.schema.ts'

export const folderKind = defineKind({
  name: 'folders',
  noun: 'folder',
  scope: 'shared',
  nameSchema: FolderName,
  restore: 'preselected',
  config: Folder.pick({ parentId: true }),
  flat: true,
  inProjects: true,
  permissions: { read: 'vms:read', write: 'vms:write' },
  uniqueNames: { within: config => config.parentId },
  references: { parentId: { to: 'folders', ids: config => [config.parentId] } },
  inUse(name, users) {
    const count = (kind: string) => users.filter(user => user.kind === kind).length
    return new ApiError('in_use', `"${name}" is not empty. Move its VMs and folders elsewhere first.`, {
      details: { folders: count('folders'), vms: count('vms') },
    })
  },
})
