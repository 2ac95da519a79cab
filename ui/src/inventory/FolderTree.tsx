import { Ellipsis, FolderInput, FolderPlus, Pencil, Trash2 } from 'lucide-react'
import { useMemo, useState } from 'react'
import type { Folder, Vm } from '../../../mgmt/api-types.ts'
import { useSearchParam } from '../components/page.ts'
import type { Dragged } from '../pages/vms/folders/drag.ts'
import { ChooseFolder, NameFolder } from '../pages/vms/folders/FolderDialogs.tsx'
import { type FolderNode, folderNodes, NO_FOLDER, outside } from '../pages/vms/folders/folder-tree.ts'
import { useFolderActions } from '../pages/vms/folders/useFolders.ts'
import { IconButton } from '../ui/IconButton.tsx'
import { Menu, MenuItem } from '../ui/Menu.tsx'
import { paths } from '../util/paths.ts'
import type { Branch } from './branches.ts'
import { Tree } from './Tree.tsx'
import { useOpenPage, useSortedVms } from './useInventory.ts'

const NONE: readonly Vm[] = []

type Asked = { what: 'new' | 'rename' | 'move'; folder: Folder | null }

const MENU = [
  { what: 'new', label: 'Create folder…', Icon: FolderPlus },
  { what: 'rename', label: 'Rename…', Icon: Pencil },
  { what: 'move', label: 'Move…', Icon: FolderInput },
] as const

/** The folders with their VMs, which are moved with the mouse or by menu. */
export function FolderTree() {
  const { isVmList } = useOpenPage()
  const [chosen] = useSearchParam('folder', '')
  const known = useSortedVms()
  const vms = known ?? NONE
  const actions = useFolderActions()
  const { folders, denied, moveVms, moveFolder } = actions
  const [asked, setAsked] = useState<Asked | null>(null)
  const nodes = useMemo(() => folderNodes(folders, vms), [folders, vms])
  const unfiled = useMemo(() => outside(vms, folders), [vms, folders])

  const drop = (folderId: string | null) => (dragged: Dragged) => {
    if ('vms' in dragged) {
      const ids = new Set(dragged.vms)
      const moving = vms.filter(vm => ids.has(vm.id) && (vm.config.folderId ?? null) !== folderId)
      if (moving.length > 0) moveVms.mutate({ vms: moving, folderId })
    } else if (dragged.folder !== folderId) moveFolder.mutate({ id: dragged.folder, parentId: folderId })
  }
  const menuOf = (folder: Folder) => (tabIndex: number) => (
    <Menu
      trigger={<IconButton size="sm" tabIndex={tabIndex} label={`Actions for ${folder.name}`} icon={<Ellipsis />} />}
    >
      {MENU.map(({ what, label, Icon }) => (
        <MenuItem key={what} icon={<Icon />} onSelect={() => setAsked({ what, folder })}>
          {label}
        </MenuItem>
      ))}
      <MenuItem icon={<Trash2 />} danger onSelect={() => actions.askToRemove(folder)}>
        Delete…
      </MenuItem>
    </Menu>
  )
  const entryOf = (id: string, label: string, folderId: string | null) => ({
    id,
    label,
    href: id ? paths.vmsIn(id) : paths.vms(),
    isCurrent: isVmList && chosen === id,
    onDrop: denied ? undefined : drop(folderId),
  })
  const branchOf = ({ folder, inner, vms, count }: FolderNode<Vm>): Branch => ({
    ...entryOf(folder.id, folder.name, folder.id),
    vms,
    count,
    branches: inner.map(branchOf),
    dragged: { folder: folder.id },
    menu: denied ? undefined : menuOf(folder),
  })
  const hasFolders = folders.length > 0
  const branches = [
    { ...entryOf('', 'All virtual machines', null), count: known?.length, vms: hasFolders ? NONE : vms },
    ...nodes.map(branchOf),
    ...(hasFolders && unfiled.length > 0
      ? [{ ...entryOf(NO_FOLDER, 'No folder', null), count: unfiled.length, vms: unfiled }]
      : []),
  ]
  const close = () => setAsked(null)
  const { what, folder } = asked ?? {}
  return (
    <>
      <IconButton
        className="absolute top-1.5 right-2"
        size="sm"
        label="Create folder"
        icon={<FolderPlus />}
        disabledReason={denied}
        onClick={() => setAsked({ what: 'new', folder: null })}
      />
      <Tree branches={branches} />
      {isVmList && !hasFolders && !denied && (
        <p className="border-t px-4 py-3 text-xs text-pretty text-ink-3">
          Create a folder for each customer, site or purpose, and drag VMs into it by their names.
        </p>
      )}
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
    </>
  )
}
