import { ChevronRight, Ellipsis, FolderInput, FolderPlus, Pencil, Trash2 } from 'lucide-react'
import { type DragEvent, type MouseEvent, type ReactNode, useState } from 'react'
import { Link } from '../../../components/Link.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { cx } from '../../../util/cx.ts'
import { type Dragged, isDragged, putDragged, takeDragged } from './drag.ts'
import type { TreeRow } from './folder-tree.ts'

type EntryProps = {
  label: string
  href: string
  count?: number | undefined
  isCurrent?: boolean
  depth?: number
  /** Left of the name. */
  toggle?: ReactNode
  menu?: ReactNode
  onDrop?: ((what: Dragged) => void) | undefined
  onMenu?: ((at: MouseEvent) => void) | undefined
  onDragStart?: (data: DataTransfer) => void
}

/** An entry of the tree. Items that are dropped on it are moved there. */
export function TreeEntry(props: EntryProps) {
  const { label, href, count, isCurrent, depth = 0, toggle, menu, onDrop, onMenu, onDragStart } = props
  const [isOver, setOver] = useState(false)
  const over = (event: DragEvent) => {
    if (!onDrop || !isDragged(event.dataTransfer)) return
    event.preventDefault()
    setOver(true)
  }
  const drop = (event: DragEvent) => {
    const what = takeDragged(event.dataTransfer)
    setOver(false)
    if (what === undefined) return
    event.preventDefault()
    onDrop?.(what)
  }
  return (
    <li
      onDragOver={over}
      onDragLeave={() => setOver(false)}
      onDrop={drop}
      onContextMenu={
        onMenu &&
        (event => {
          event.preventDefault()
          onMenu(event)
        })
      }
      style={{ paddingLeft: `${depth * 0.875}rem` }}
      className={cx(
        'group flex h-7.5 shrink-0 items-center rounded-sm pr-1 outline-offset-[-2px] pointer-coarse:h-10',
        isCurrent ? 'bg-active font-medium text-ink' : 'text-ink-2 hover:bg-hover hover:text-ink',
        isOver && 'outline-2 outline-accent',
      )}
    >
      <span className="flex w-6 shrink-0 justify-center">{toggle}</span>
      <Link
        href={href}
        aria-current={isCurrent ? 'page' : undefined}
        title={label}
        onDragStart={event => onDragStart?.(event.dataTransfer)}
        className="flex h-full min-w-0 flex-1 items-center truncate"
      >
        <span className="truncate">{label}</span>
      </Link>
      {menu}
      <span
        className={cx('num px-1 text-xs text-ink-3', Boolean(menu) && 'group-focus-within:hidden group-hover:hidden')}
      >
        {count}
      </span>
    </li>
  )
}

type Props = {
  row: TreeRow
  href: string
  isCurrent: boolean
  denied: string | null | undefined
  onToggle: () => void
  onDrop: (what: Dragged) => void
  onAsk: (what: 'new' | 'rename' | 'move' | 'delete') => void
}

/** A folder with its menu. */
export function FolderRow({ row, href, isCurrent, denied, onToggle, onDrop, onAsk }: Props) {
  const { folder, depth, vms, hasInner, isOpen } = row
  return (
    <TreeEntry
      label={folder.name}
      count={vms}
      onDrop={denied ? undefined : onDrop}
      onDragStart={data => putDragged(data, { folder: folder.id })}
      href={href}
      isCurrent={isCurrent}
      depth={depth}
      toggle={
        hasInner && (
          <button
            type="button"
            aria-expanded={isOpen}
            aria-label={`Folders in ${folder.name}`}
            onClick={onToggle}
            className="flex size-5 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
          >
            <ChevronRight aria-hidden className={cx('size-3.5 transition-transform', isOpen && 'rotate-90')} />
          </button>
        )
      }
      menu={
        !denied && (
          <span className="not-group-hover:not-group-focus-within:sr-only">
            <Menu trigger={<IconButton size="sm" label={`Actions for ${folder.name}`} icon={<Ellipsis />} />}>
              <MenuItem icon={<FolderPlus />} onSelect={() => onAsk('new')}>
                Create folder…
              </MenuItem>
              <MenuItem icon={<Pencil />} onSelect={() => onAsk('rename')}>
                Rename…
              </MenuItem>
              <MenuItem icon={<FolderInput />} onSelect={() => onAsk('move')}>
                Move…
              </MenuItem>
              <MenuItem icon={<Trash2 />} danger onSelect={() => onAsk('delete')}>
                Delete…
              </MenuItem>
            </Menu>
          </span>
        )
      }
    />
  )
}
