import type { Folder, Vm } from '../../../../../mgmt/api-types.ts'
import { compareValues } from '../../../table/columns.ts'

/** Selected instead of a folder: the VMs without one. */
export const NO_FOLDER = 'none'

export type TreeRow = {
  folder: Folder
  depth: number
  /** VMs in it, at any depth. */
  vms: number
  hasInner: boolean
  isOpen: boolean
}

type Filed = { config: Pick<Vm['config'], 'folderId'> }

/** The VMs without a folder, or in a deleted one. */
export const outside = <V extends Filed>(vms: readonly V[], folders: readonly Folder[]): V[] => {
  const ids = new Set(folders.map(({ id }) => id))
  return vms.filter(vm => !ids.has(vm.config.folderId ?? ''))
}

/** The folders as a flat list: each is followed by its subfolders if it is expanded. */
export function treeRows(folders: readonly Folder[], vms: readonly Filed[], open: ReadonlySet<string>): TreeRow[] {
  const ids = new Set(folders.map(({ id }) => id))
  const inner = Map.groupBy(folders, ({ parentId }) => (parentId !== null && ids.has(parentId) ? parentId : ''))
  const direct = new Map<string, number>()
  for (const { config } of vms) direct.set(config.folderId ?? '', (direct.get(config.folderId ?? '') ?? 0) + 1)

  const rowsIn = (parent: string, depth: number): { rows: TreeRow[]; vms: number } => {
    const rows: TreeRow[] = []
    let total = 0
    for (const folder of (inner.get(parent) ?? []).toSorted((a, b) => compareValues(a.name, b.name))) {
      const below = rowsIn(folder.id, depth + 1)
      const count = (direct.get(folder.id) ?? 0) + below.vms
      const isOpen = open.has(folder.id)
      rows.push({ folder, depth, vms: count, hasInner: inner.has(folder.id), isOpen })
      if (isOpen) rows.push(...below.rows)
      total += count
    }
    return { rows, vms: total }
  }
  return rowsIn('', 0).rows
}
