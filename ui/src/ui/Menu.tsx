import { Menu as Base } from '@base-ui/react/menu'
import { Check } from 'lucide-react'
import { type ReactElement, type ReactNode, useMemo, useState } from 'react'
import { cx } from '../util/cx.ts'

const POPUP = 'pop max-h-(--available-height) min-w-44 overflow-y-auto rounded-md bg-raised p-1 shadow-pop outline-none'

/** A menu that opens from `trigger`, which has to be a button. */
export function Menu({
  trigger,
  children,
  align = 'end',
  defaultOpen = false,
  returnFocus,
}: {
  trigger: ReactElement
  children: ReactNode
  align?: 'start' | 'end'
  defaultOpen?: boolean
  /** Moves the focus when the menu has closed; by default it returns to the trigger. */
  returnFocus?: () => void
}) {
  const finalFocus = () => {
    returnFocus?.()
    return false
  }
  return (
    <Base.Root defaultOpen={defaultOpen}>
      <Base.Trigger render={trigger} />
      <Base.Portal>
        <Base.Positioner align={align} sideOffset={4} className="z-55 outline-none">
          <Base.Popup className={POPUP} {...(returnFocus && { finalFocus })}>
            {children}
          </Base.Popup>
        </Base.Positioner>
      </Base.Portal>
    </Base.Root>
  )
}

type PointProps = { label: string; x: number; y: number; onClose: () => void; children: ReactNode }

/** A context menu, open at a point of the window. The focus returns to where it was. */
export function PointMenu({ label, x, y, onClose, children }: PointProps) {
  const anchor = useMemo(() => ({ getBoundingClientRect: () => new DOMRect(x, y) }), [x, y])
  const [before] = useState(document.activeElement)
  return (
    <Base.Root defaultOpen onOpenChangeComplete={isOpen => !isOpen && onClose()}>
      <Base.Portal>
        <Base.Positioner
          anchor={anchor}
          side="right"
          align="start"
          sideOffset={2}
          collisionAvoidance={{ side: 'flip', align: 'shift' }}
          className="z-55 outline-none"
        >
          <Base.Popup
            aria-label={label}
            finalFocus={() => (before instanceof HTMLElement ? before : true)}
            onContextMenu={event => event.preventDefault()}
            className={POPUP}
          >
            {children}
          </Base.Popup>
        </Base.Positioner>
      </Base.Portal>
    </Base.Root>
  )
}

type ItemProps = {
  children: ReactNode
  icon?: ReactNode
  onSelect?: () => void
  danger?: boolean
  /** Why the item is not available; it stays focusable and shows the reason. */
  disabledReason?: string | null | undefined
  /** The menu states the reason once for several items; this one only tells it to screen readers. */
  hidesReason?: boolean
  /** Shown on the right: a shortcut or the current value. */
  trailing?: ReactNode
  /** Element to render instead, for example a link. */
  render?: ReactElement
}

export function MenuItem(props: ItemProps) {
  const { children, icon, onSelect, danger, disabledReason, hidesReason, trailing, render } = props
  const blocked = Boolean(disabledReason)
  return (
    <Base.Item
      {...(render ? { render } : {})}
      aria-disabled={blocked || undefined}
      closeOnClick={!blocked}
      onClick={() => !blocked && onSelect?.()}
      className={cx(
        'flex min-h-7.5 items-center gap-2 rounded-xs px-2 py-1 text-sm outline-none select-none data-highlighted:bg-active pointer-coarse:min-h-10',
        '[&>svg]:size-3.5 [&>svg]:shrink-0 [&>svg]:text-ink-3',
        danger && !blocked && 'text-bad [&>svg]:text-bad',
      )}
    >
      {icon}
      <span className="min-w-0 flex-1">
        <span className={cx(blocked && 'text-ink-3')}>{children}</span>
        {blocked && (
          <span className={hidesReason ? 'sr-only' : 'block max-w-56 text-xs text-ink-3'}>{disabledReason}</span>
        )}
      </span>
      {trailing && <span className="text-xs text-ink-3">{trailing}</span>}
    </Base.Item>
  )
}

type CheckboxProps = { children: ReactNode; checked: boolean; onChange: (checked: boolean) => void }

/** A choice that can be combined with others: the menu stays open. */
export function MenuCheckbox({ children, checked, onChange }: CheckboxProps) {
  return (
    <Base.CheckboxItem
      checked={checked}
      onCheckedChange={onChange}
      className="flex min-h-7.5 items-center gap-2 rounded-xs px-2 py-1 text-sm outline-none select-none data-highlighted:bg-active pointer-coarse:min-h-10"
    >
      <Check aria-hidden className={cx('size-3.5 shrink-0', !checked && 'invisible')} />
      <span className="max-w-56 truncate">{children}</span>
    </Base.CheckboxItem>
  )
}

export function MenuSeparator() {
  return <Base.Separator className="-mx-1 my-1 h-px bg-line" />
}

export function MenuLabel({ children }: { children: ReactNode }) {
  return <div className="px-2 pt-1.5 pb-1 text-xs text-ink-3">{children}</div>
}
