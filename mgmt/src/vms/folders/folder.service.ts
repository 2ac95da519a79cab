import { ApiError } from '../../core/api/errors.ts'
import type { MemberPort } from '../../core/api/peers.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { inUse, weakReferrers } from '../../core/kinds/references.ts'
import { asStored, createResourceService, type ResourceCore } from '../../core/kinds/resource.service.ts'
import { askPeer } from '../../core/tasks/run-on-peer.ts'
import { folderKind } from '../../model/folders/folder.kind.ts'
import { withDescendants, withParents } from '../../model/folders/folder.rules.ts'
import { type ReturningVms, refuseReservedFolder } from '../../model/vms/returning.rules.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import type { StoredVm } from '../vm.store.ts'

export type FolderService = ReturnType<typeof createFolderService>

export function createFolderService(
  core: ResourceCore,
  members: () => MemberPort,
  returningVms: ReturningVms,
  updateOwnVm: (id: string, change: { folderId: string | null }) => Promise<unknown>,
) {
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

  const moveVm = ({ id, hostId }: StoredVm, folderId: string | null) => {
    if (core.owns({ hostId })) return updateOwnVm(id, { folderId })
    const request = { method: 'PATCH', path: `/api/v1/vms/${id}`, headers: { 'if-match': '*' }, body: { folderId } }
    return askPeer(members(), hostId, request)
  }

  const checkRemoval = async (id: string, movesContents: boolean, by: Requestor) => {
    const folder = await service.store.require(id)
    const { name, config } = folder
    const selectors = await weakReferrers(core.store, folderKind, id)
    if (selectors.length > 0 && by.isMember) {
      const advice = 'Ask an administrator to remove it there first.'
      throw new ApiError('in_use', `"${name}" is used by a backup job, a schedule or a grant. ${advice}`)
    }
    if (selectors.length > 0) throw inUse(name, selectors)
    refuseReservedFolder(await returningVms(), { id, name }, by)
    if (!movesContents) return void (await service.store.deleting(folder)())
    const folders = await tree()
    const isTaken = ({ name, projectId }: (typeof folders)[number]) =>
      folders.some(
        each =>
          each.parentId === config.parentId &&
          each.projectId === projectId &&
          each.name.toLowerCase() === name.toLowerCase(),
      )
    const namesake = folders.find(each => each.parentId === id && isTaken(each))
    if (namesake)
      throw new ApiError('name_taken', `There is already a folder "${namesake.name}" one level up. Rename one of them.`)
  }

  /** Unless something selects the folder itself, moving its contents up changes no selection, also if it ends halfway. */
  const remove = async (id: string, movesContents: boolean, by: Requestor) => {
    await checkRemoval(id, movesContents, by)
    if (movesContents) {
      const { parentId } = (await service.store.require(id)).config
      for (const vm of await readKind(core.store, vmKind).list())
        if (vm.config.folderId === id) await moveVm(vm, parentId)
      for (const each of await tree())
        if (each.parentId === id) await service.store.update(each.id, { config: { parentId } })
      // After a commit, this host's copy of the store has the moves of other hosts too.
      await service.store.update(id, {})
    }
    await service.store.delete(id)
  }

  return {
    ...service,
    tree,
    checkRemoval,
    remove,
    /** Throws `not_found`. */
    get: service.store.require,
    /** The ids of a folder and of all folders in it. */
    withDescendants: async (id: string): Promise<ReadonlySet<string>> => withDescendants(await tree(), id),
  }
}
