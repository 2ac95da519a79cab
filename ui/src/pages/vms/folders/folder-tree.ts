import type { Folder, Vm } from '../../../../../mgmt/api-types.ts'
import { byName } from '../../../util/sort.ts'

/** Selected instead of a folder: the VMs without one. */
export const NO_FOLDER = 'none'

export type FolderNode<V> = {
  folder: Folder
  inner: FolderNode<V>[]
  /** The VMs that are directly in it. */
  vms: V[]
  /** Of the VMs in it, at any depth. */
  count: number
}

type Filed = { config: Pick<Vm['config'], 'folderId'> }

/** The VMs without a folder, or in a deleted one. */
export const outside = <V extends Filed>(vms: readonly V[], folders: readonly Folder[]): V[] => {
  const ids = new Set(folders.map(({ id }) => id))
  return vms.filter(vm => !ids.has(vm.config.folderId ?? ''))
}

/** The folders of the top level, each with its content. */
export function folderNodes<V extends Filed>(folders: readonly Folder[], all: readonly V[]): FolderNode<V>[] {
  const ids = new Set(folders.map(({ id }) => id))
  const byParent = Map.groupBy(folders, ({ parentId }) => (parentId !== null && ids.has(parentId) ? parentId : ''))
  const byFolder = Map.groupBy(all, ({ config }) => config.folderId)
  const nodesIn = (parentId: string): FolderNode<V>[] =>
    (byParent.get(parentId) ?? []).toSorted(byName).map(folder => {
      const [inner, vms] = [nodesIn(folder.id), byFolder.get(folder.id) ?? []]
      return { folder, inner, vms, count: inner.reduce((sum, { count }) => sum + count, vms.length) }
    })
  return nodesIn('')
}
