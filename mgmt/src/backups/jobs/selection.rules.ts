import { type FolderNode, withDescendants } from '../../vms/folders/folder.rules.ts'
import type { BackupJobConfig } from './job.schema.ts'

export type Selection = Pick<BackupJobConfig, 'allVms' | 'vmIds' | 'tags' | 'folderIds' | 'excludedVmIds'>

export interface Selectable {
  id: string
  config: { tags: readonly string[]; folderId?: string | null | undefined }
}

export const selectsNothing = ({ allVms, vmIds, tags, folderIds }: Selection): boolean =>
  !allVms && vmIds.length + tags.length + folderIds.length === 0

/** The VMs that a job backs up; tags match in any case. Pure, and shared with the UI. */
export function selectVms<V extends Selectable>(
  selection: Selection,
  vms: readonly V[],
  folders: readonly FolderNode[],
): V[] {
  const [named, excluded] = [new Set(selection.vmIds), new Set(selection.excludedVmIds)]
  const tags = new Set(selection.tags.map(tag => tag.toLowerCase()))
  const folderIds = new Set(selection.folderIds.flatMap(id => [...withDescendants(folders, id)]))
  const matches = ({ id, config }: V) =>
    named.has(id) || folderIds.has(config.folderId ?? '') || config.tags.some(tag => tags.has(tag.toLowerCase()))
  return vms.filter(vm => !excluded.has(vm.id) && (selection.allVms || matches(vm)))
}
