import { useQuery, useQueryClient } from '@tanstack/react-query'
import type { Folder, Vm } from '../../../../../mgmt/api-types.ts'
import { folderPath, withParents } from '../../../../../mgmt/src/model/folders/folder.rules.ts'
import { useDenied } from '../../../api/can.ts'
import { api, listAll } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { mayBeDeleted } from '../../../components/confirm-deletion.tsx'
import type { Crumb } from '../../../components/page.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { paths } from '../../../util/paths.ts'
import { plural } from '../../../util/units.ts'
import { inBulk, reportBulk } from '../bulk.ts'
import { vmApi } from '../vm-api.ts'

const REFRESH = [['vms'], ['folders']]
const NONE: readonly Folder[] = []

export const useFolders = (): readonly Folder[] => useQuery(queries.folders()).data ?? NONE

/** Links to the folders of a VM. */
export const useFolderCrumbs = (folderId: string | null | undefined): Crumb[] =>
  withParents(useFolders(), folderId)
    .reverse()
    .map(({ id, name }) => ({ label: name, href: paths.vmsIn(id) }))

const change = (id: string, body: { parentId: string | null }) =>
  api('PATCH', '/folders/{id}', { params: { id }, body, ifMatch: '*' })

const deleteFolder = ({ id }: Folder, dryRun?: 'true') =>
  api('DELETE', '/folders/{id}', { params: { id }, query: { moveContents: true, dryRun }, ifMatch: '*' })

/** Actions for folders, and for the VMs in them. */
export function useFolderActions() {
  const client = useQueryClient()
  const denied = useDenied('vms:write')
  const folders = useFolders()

  const file = async (vms: readonly Vm[], folderId: string | null) => {
    const ids = new Set(vms.map(({ id }) => id))
    const { queryKey } = queries.vms()
    // A list that is being read shows the old folders.
    await client.cancelQueries({ queryKey })
    // Shown at once; a refused change is reverted by the next list.
    client.setQueryData<Vm[]>(queryKey, list =>
      list?.map(vm => (ids.has(vm.id) ? { ...vm, config: { ...vm.config, folderId } } : vm)),
    )
    return await inBulk(vms, vm => vmApi.update(vm.id, { folderId }, '*'))
  }

  const moveVms = useAction({
    title: 'Move to folder',
    run: async ({ vms, folderId }: { vms: readonly Vm[]; folderId: string | null }) => {
      const place = folderPath(folders, folderId)
      reportBulk(await file(vms, folderId), place === '' ? 'Removed from the folder' : `Moved to ${place}`)
    },
    refresh: REFRESH,
  })
  const moveFolder = useAction({
    title: 'Move the folder',
    run: ({ id, parentId }: { id: string; parentId: string | null }) => change(id, { parentId }),
    refresh: REFRESH,
  })
  const remove = useAction({
    title: (folder: Folder) => `Delete ${folder.name}`,
    run: folder => deleteFolder(folder),
    refresh: REFRESH,
  })
  /** VMs and folders in it move up: deleting a folder never deletes anything else. */
  const confirmRemoval = async (folder: Folder, vms: readonly Vm[]) => {
    const inner = folders.filter(({ parentId }) => parentId === folder.id).length
    const parent = folders.find(({ id }) => id === folder.parentId)
    const what = [vms.length > 0 && plural(vms.length, 'VM'), inner > 0 && plural(inner, 'folder')].filter(Boolean)
    const message =
      what.length === 0
        ? 'It is empty.'
        : `${what.join(' and ')} in it will be moved ${parent ? `to ${parent.name}` : 'out of it'}.`
    const question = { title: `Delete the folder ${folder.name}?`, message, action: 'Delete', danger: false }
    if ((await mayBeDeleted(folder.name, deleteFolder(folder, 'true'))) && (await confirm(question)))
      remove.mutate(folder)
  }
  const askToRemove = useAction({
    title: (folder: Folder) => `Delete ${folder.name}`,
    // The page may show an older list. This one also has the VMs of subfolders, which stay where they are.
    run: async ({ id }) =>
      (await listAll('/vms', { query: { folderId: id } })).filter(({ config }) => config.folderId === id),
    onSuccess: (vms, folder) => void confirmRemoval(folder, vms),
  })
  return { folders, denied, moveVms, moveFolder, askToRemove: askToRemove.mutate }
}

export type FolderActions = ReturnType<typeof useFolderActions>
