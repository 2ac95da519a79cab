import { ApiError } from '../../core/api/errors.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { folderKind } from './folder.kind.ts'
import { withDescendants, withParents } from './folder.rules.ts'

export type FolderService = ReturnType<typeof createFolderService>

export function createFolderService(core: ResourceCore) {
  const all = readKind(core.store, folderKind)
  const tree = async () => (await all.list()).map(folder => ({ ...folder, ...folder.config }))
  const service = createResourceService(core, folderKind, {
    // Each move checks the surrounding folders in one commit.
    limit: { max: 1_000, advice: 'Delete empty ones, or use tags.' },
    view: folders => asStored(folders).map(({ config, ...folder }) => ({ ...folder, ...config })),
    async check({ id, name, config }) {
      const parents = withParents(await tree(), config.parentId)
      if (parents.some(parent => parent.id === id))
        throw new ApiError('illegal_state', `"${name}" cannot be moved into itself.`)
      return parents
    },
  })
  return {
    ...service,
    tree,
    /** Throws `not_found`. */
    get: service.store.require,
    /** The ids of a folder and of all folders in it. */
    withDescendants: async (id: string): Promise<ReadonlySet<string>> => withDescendants(await tree(), id),
  }
}
