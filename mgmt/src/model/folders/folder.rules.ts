/** The tree of folders. Pure, and shared with the UI. */

export interface FolderNode {
  readonly id: string
  readonly name: string
  readonly parentId: string | null
}

/** A folder and its ancestors, innermost first. One whose parent was deleted is at the top level. */
export function withParents<F extends FolderNode>(folders: readonly F[], id: string | null | undefined): F[] {
  const byId = new Map(folders.map(folder => [folder.id, folder]))
  const line = new Set<F>()
  let folder = byId.get(id ?? '')
  while (folder !== undefined && !line.has(folder)) {
    line.add(folder)
    folder = byId.get(folder.parentId ?? '')
  }
  return [...line]
}

/** Its path for display: `Customers / ACME`. Empty at the top. */
export const folderPath = (folders: readonly FolderNode[], id: string | null | undefined): string =>
  withParents(folders, id)
    .map(({ name }) => name)
    .reverse()
    .join(' / ')

/** The folders with a path such as `Customers/ACME`, which begins at the top level; `/ACME` is a folder there. */
export function foldersAt<F extends FolderNode>(folders: readonly F[], path: string): F[] {
  const normal = (text: string) =>
    text
      .toLowerCase()
      .split('/')
      .map(name => name.trim())
      .filter(Boolean)
      .join('/')
  const ending = path.toLowerCase().replace(/[\s/]+$/, '')
  return folders.filter(
    ({ id, name }) => ending.endsWith(name.toLowerCase()) && normal(folderPath(folders, id)) === normal(path),
  )
}

/** The ids of a folder and of all folders in it, at any depth. */
export function withDescendants(folders: readonly FolderNode[], id: string): Set<string> {
  const children = Map.groupBy(folders, ({ parentId }) => parentId)
  const found = new Set([id])
  // Iterating a set includes the entries that are added on the way.
  for (const each of found) for (const child of children.get(each) ?? []) found.add(child.id)
  return found
}
