import { FolderPlus } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { Folder, Vm } from '../../../../../mgmt/api-types.ts'
import { withParents } from '../../../../../mgmt/src/vms/folders/folder.rules.ts'
import { createStore, useStore } from '../../../stores/create-store.ts'
import { IconButton } from '../../../ui/IconButton.tsx'
import { paths } from '../../../util/paths.ts'
import type { Dragged } from './drag.ts'
import { ChooseFolder, NameFolder } from './FolderDialogs.tsx'
import { FolderRow, TreeEntry } from './FolderRow.tsx'
import { NO_FOLDER, outside, treeRows } from './folder-tree.ts'
import { GroupingSelect } from './InventoryTree.tsx'
import { useFolderActions } from './useFolders.ts'

/** The expanded folders, kept while other pages are open. */
const openStore = createStore<ReadonlySet<string>>(new Set())

const NONE: readonly Vm[] = []

type Asked = { what: 'new' | 'rename' | 'move'; folder: Folder | null }

/**
 * The folders next to the list of VMs, which is undefined while it is being read. VMs are moved into them with the
 * mouse, or by menu.
 */
export function FolderTree({ vms: known, chosen }: { vms: readonly Vm[] | undefined; chosen: string }) {
  const vms = known ?? NONE
  const actions = useFolderActions()
  const { folders, denied, moveVms, moveFolder } = actions
  const [asked, setAsked] = useState<Asked | null>(null)
  const opened = useStore(openStore)
  const rows = useMemo(() => {
    // The selected one has to be visible.
    const around = withParents(folders, chosen)
      .slice(1)
      .map(({ id }) => id)
    return treeRows(folders, vms, new Set([...opened, ...around]))
  }, [folders, vms, opened, chosen])
  const unfiled = useMemo(() => outside(vms, folders).length, [vms, folders])
  const toggle = (id: string) =>
    openStore.set(open => (open.has(id) ? new Set([...open].filter(each => each !== id)) : new Set([...open, id])))

  const drop = (folderId: string | null) => (dragged: Dragged) => {
    if ('vms' in dragged) {
      const ids = new Set(dragged.vms)
      const moving = vms.filter(vm => ids.has(vm.id) && (vm.config.folderId ?? null) !== folderId)
      if (moving.length > 0) moveVms.mutate({ vms: moving, folderId })
    } else if (dragged.folder !== folderId) moveFolder.mutate({ id: dragged.folder, parentId: folderId })
  }
  const close = () => setAsked(null)
  const { what, folder } = asked ?? {}
  return (
    <nav aria-label="Folders" className="flex min-h-0 w-56 shrink-0 flex-col border-t border-r max-lg:hidden">
      <div className="flex h-8 shrink-0 items-center justify-between border-b pr-2 pl-5">
        <GroupingSelect value="folder" />
        <IconButton
          size="sm"
          label="Create folder"
          icon={<FolderPlus />}
          disabledReason={denied}
          onClick={() => setAsked({ what: 'new', folder: null })}
        />
      </div>
      <ul className="flex min-h-0 flex-1 flex-col gap-px overflow-y-auto p-2">
        <TreeEntry
          label="All virtual machines"
          href={paths.vms()}
          count={known?.length}
          isCurrent={chosen === ''}
          onDrop={denied ? undefined : drop(null)}
        />
        {rows.map(row => (
          <FolderRow
            key={row.folder.id}
            row={row}
            href={paths.vmsIn(row.folder.id)}
            isCurrent={chosen === row.folder.id}
            denied={denied}
            onToggle={() => toggle(row.folder.id)}
            onDrop={drop(row.folder.id)}
            onAsk={asking => {
              if (asking === 'delete') actions.askToRemove(row.folder)
              else setAsked({ what: asking, folder: row.folder })
            }}
          />
        ))}
        {folders.length > 0 && unfiled > 0 && (
          <TreeEntry
            label="No folder"
            href={paths.vmsIn(NO_FOLDER)}
            count={unfiled}
            isCurrent={chosen === NO_FOLDER}
            onDrop={denied ? undefined : drop(null)}
          />
        )}
        {folders.length === 0 && (
          <li className="p-2 text-xs text-pretty text-ink-3">
            Create a folder for each customer, site or purpose, and drag VMs into it by their names.
          </li>
        )}
      </ul>
      {what === 'new' && <NameFolder actions={actions} parentId={folder?.id ?? null} onClose={close} />}
      {what === 'rename' && folder && <NameFolder actions={actions} folder={folder} onClose={close} />}
      {what === 'move' && folder && (
        <ChooseFolder
          actions={actions}
          title={`Move ${folder.name}`}
          from={folder.parentId}
          moving={folder}
          onClose={close}
          onChoose={parentId => moveFolder.mutate({ id: folder.id, parentId })}
        />
      )}
    </nav>
  )
}
