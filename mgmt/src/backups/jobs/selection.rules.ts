import type { InProject } from '../../core/api/project-id.ts'
import { type FolderNode, withDescendants } from '../../model/folders/folder.rules.ts'
import { isSelectedByTag } from '../../model/projects/tag-projects.rules.ts'
import type { BackupJobConfig } from './job.schema.ts'

export type Selection = Pick<
  BackupJobConfig,
  'allVms' | 'vmIds' | 'tags' | 'tagProjects' | 'folderIds' | 'excludedVmIds'
>

export interface Selectable extends InProject {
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
  const folderIds = new Set(selection.folderIds.flatMap(id => [...withDescendants(folders, id)]))
  const matches = (vm: V) =>
    named.has(vm.id) || folderIds.has(vm.config.folderId ?? '') || isSelectedByTag(selection, vm, vm.config.tags)
  return vms.filter(vm => !excluded.has(vm.id) && (selection.allVms || matches(vm)))
}

/** What enabled work has to report about its selection, which has `selected` VMs now; null when it is whole. */
export function whyIncomplete(
  { allVms, vmIds, folderIds }: Selection,
  selected: number,
  existing: Record<'vms' | 'folders', readonly { id: string }[]>,
): string | null {
  if (allVms) return null
  const lacks = (ids: readonly string[], all: readonly { id: string }[]) => {
    const known = new Set(ids.length > 0 ? all.map(({ id }) => id) : [])
    return ids.some(id => !known.has(id))
  }
  if (lacks(folderIds, existing.folders))
    return 'A folder that it selects has been deleted. Remove it from the selection, and select its former VMs.'
  if (selected === 0) return 'It selects no VM. Check its tags, their projects and its folders, or disable it.'
  if (lacks(vmIds, existing.vms))
    return 'A VM that it selects has been deleted. Remove it from the selection, and select any VM that replaces it.'
  return null
}
