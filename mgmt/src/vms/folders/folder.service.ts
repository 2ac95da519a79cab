import { ApiError, notFound } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { newId } from '../../core/lib/id.ts'
import { nameTaken } from '../../core/store/records.ts'
import { withDescendants, withParents } from './folder.rules.ts'
import type { Folder, FolderCreate, FolderUpdate } from './folder.schema.ts'
import { folderStore, type StoredFolder } from './folder.store.ts'

/** The total number: each move checks the surrounding folders in one commit. */
const MAX_FOLDERS = 1_000

export interface FolderService {
  list(): Promise<StoredFolder[]>
  view(folder: StoredFolder): Folder
  /** Throws `not_found`. */
  get(id: string): Promise<StoredFolder>
  /** The ids of a folder and of all folders in it. */
  withDescendants(id: string): Promise<ReadonlySet<string>>
  create(wanted: FolderCreate): Promise<StoredFolder>
  /** `before` is the folder as the client saw it. */
  update(before: StoredFolder, change: FolderUpdate): Promise<StoredFolder>
  /** Throws `in_use` unless it is empty, so that no VM disappears from view. */
  remove(folder: StoredFolder): Promise<void>
}

/** Folders of VMs. `vmsIn` counts those that are directly in one, on all hosts. */
export function createFolderService(
  core: Pick<Core, 'store' | 'events'>,
  vmsIn: (folderId: string) => number,
): FolderService {
  const store = folderStore(core.store)

  /** The parents of a folder in `parentId`. Throws for a parent that does not exist, and for a name that is taken. */
  const unchangedFolders = (all: readonly StoredFolder[], { id, name, parentId }: FolderCreate & { id: string }) => {
    const around = withParents(all, parentId)
    if (parentId !== null && around.length === 0) {
      const message = `There is no folder with the id ${parentId}.`
      throw new ApiError('invalid_request', message, { details: { field: 'parentId' } })
    }
    const isSame = (other: StoredFolder) => other.name.toLowerCase() === name.toLowerCase()
    if (all.some(other => other.id !== id && other.parentId === parentId && isSame(other)))
      throw nameTaken('folders', name)
    return around
  }

  const get = async (id: string) => {
    const folder = (await store.list()).find(each => each.id === id)
    if (folder === undefined) throw notFound('folder', id)
    return folder
  }

  return {
    list: store.list,
    view: ({ revision: _, ...folder }) => folder,
    get,
    withDescendants: async id => withDescendants(await store.list(), id),

    async create(wanted) {
      const all = await store.list()
      if (all.length >= MAX_FOLDERS)
        throw new ApiError(
          'illegal_state',
          `The limit of ${MAX_FOLDERS} folders has been reached. Delete empty ones, or use tags.`,
        )
      const now = new Date().toISOString()
      const folder = { ...wanted, id: newId(), createdAt: now, updatedAt: now }
      const made = await store.put(folder, unchangedFolders(all, folder))
      core.events.resource('folders', made.id, 'created')
      return made
    },

    async update(before, { name = before.name, parentId = before.parentId }) {
      const { revision: _, ...folder } = { ...before, name, parentId, updatedAt: new Date().toISOString() }
      const around = unchangedFolders(await store.list(), folder)
      if (around.some(({ id }) => id === before.id))
        throw new ApiError('illegal_state', `"${before.name}" cannot be moved into itself.`)
      const changed = await store.put(folder, around, before)
      core.events.resource('folders', before.id, 'updated')
      return changed
    },

    async remove(folder) {
      const folders = (await store.list()).filter(({ parentId }) => parentId === folder.id).length
      const vms = vmsIn(folder.id)
      if (folders + vms > 0) {
        const message = `"${folder.name}" is not empty. Move its VMs and folders elsewhere first.`
        throw new ApiError('in_use', message, { details: { folders, vms } })
      }
      await store.delete(folder)
      core.events.resource('folders', folder.id, 'deleted')
    },
  }
}
