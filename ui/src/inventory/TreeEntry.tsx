import { type DragEvent, type ReactNode, useState } from 'react'
import { Link } from '../components/Link.tsx'
import { isDragged, putDragged, takeDragged } from '../pages/vms/folders/drag.ts'
import { cx } from '../util/cx.ts'
import type { Entry } from './branches.ts'

type Props = Entry & {
  index: number
  depth: number
  /** In pixels. */
  top: number
  /** Only one row is in the tab order. */
  tabIndex: number
  onFocus: () => void
  /** Left of the name. */
  children: ReactNode
}

/** An entry of the tree. Items that are dropped on it are moved there. */
export function TreeEntry(props: Props) {
  const { label, href, count, isCurrent, depth, top, tabIndex, menu, dragged, onDrop, onMenu } = props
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
      data-tree-row={props.index}
      onFocus={props.onFocus}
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
      style={{ top, paddingLeft: `${depth * 0.875}rem` }}
      className={cx(
        'group absolute inset-x-0 flex h-7.5 items-center rounded-sm pr-1 outline-offset-[-2px] pointer-coarse:h-10',
        isCurrent ? 'bg-active font-medium text-ink' : 'text-ink-2 hover:bg-hover hover:text-ink',
        isOver && 'outline-2 outline-accent',
      )}
    >
      <span className="flex w-6 shrink-0 justify-center">{props.children}</span>
      <Link
        href={href}
        aria-current={isCurrent ? 'page' : undefined}
        title={label}
        onDragStart={event => dragged && putDragged(event.dataTransfer, dragged)}
        tabIndex={tabIndex}
        className="flex h-full min-w-0 flex-1 items-center truncate rounded-xs pl-1 outline-offset-[-2px]"
      >
        <span className="truncate">{label}</span>
      </Link>
      {/* An open menu has the focus, and would jump if its button were hidden. */}
      {menu && (
        <span className="not-group-hover:not-group-focus-within:not-has-aria-expanded:sr-only">{menu(tabIndex)}</span>
      )}
      <span
        className={cx('num px-1 text-xs text-ink-3', Boolean(menu) && 'group-focus-within:hidden group-hover:hidden')}
      >
        {count}
      </span>
    </li>
  )
}
