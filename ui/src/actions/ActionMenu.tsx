import { ChevronDown, Ellipsis } from 'lucide-react'
import { Fragment, useEffect, useRef, useState } from 'react'
import { Button, type ButtonProps } from '../ui/Button.tsx'
import { IconButton } from '../ui/IconButton.tsx'
import { Menu, MenuItem, MenuLabel, MenuSeparator } from '../ui/Menu.tsx'
import { RowButton } from '../ui/RowButton.tsx'
import { type Action, type Catalog, type Named, reasonAgainst } from './action.ts'
import { menuSections, sharedReasons } from './menu-entries.ts'
import { useActions } from './useActions.ts'

type One<T extends Named> = { catalog: Catalog<T>; item: T }

type ItemsProps<T extends Named> = {
  catalog: Catalog<T>
  items: readonly T[]
  isSelection?: boolean
  isOffered?: (action: Action<T>) => boolean
  onDone?: () => void
}

/** The entries of a menu; those that are not possible say why. */
export function ActionItems<T extends Named>(props: ItemsProps<T>) {
  const { catalog, items, isSelection = false, onDone } = props
  const { isOffered = action => !isSelection || action.selection !== undefined } = props
  const { inventory, perform } = useActions()
  const sections = menuSections(catalog, items, inventory, isOffered)
  const shared = sharedReasons(sections.flat())
  const asksFirst = (action: Action<T>) =>
    'dialog' in action || ('run' in action && isSelection && action.harmless !== 'always')
  return (
    <>
      {shared.map(reason => (
        <MenuLabel key={reason}>
          <span className="block max-w-60">{reason}</span>
        </MenuLabel>
      ))}
      {sections.map((entries, index) => (
        <Fragment key={entries[0]?.action.label}>
          {index + shared.length > 0 && <MenuSeparator />}
          {entries.map(({ action, reason }) => (
            <MenuItem
              key={action.label}
              icon={<action.icon />}
              danger={action.danger ?? false}
              disabledReason={reason}
              hidesReason={reason !== null && shared.includes(reason)}
              onSelect={() => perform(catalog, action, items, { isSelection, onDone })}
            >
              {action.label}
              {asksFirst(action) && '…'}
            </MenuItem>
          ))}
        </Fragment>
      ))}
    </>
  )
}

/** The menu "Actions" in the header of an object's page. */
export function ActionMenu<T extends Named>({ catalog, item }: One<T>) {
  const trigger = (
    <Button>
      Actions
      <ChevronDown aria-hidden />
    </Button>
  )
  return (
    <Menu trigger={trigger}>
      <ActionItems catalog={catalog} items={[item]} />
    </Menu>
  )
}

/** One action as a button. */
export function ActionButton<T extends Named>(props: One<T> & { action: Action<T> } & ButtonProps) {
  const { catalog, item, action, children = action.label, ...rest } = props
  const { inventory, busy, perform } = useActions()
  return (
    <Button
      icon={<action.icon />}
      busy={busy.get(item.id) === action}
      disabledReason={reasonAgainst(action, item, inventory)}
      onClick={() => perform(catalog, action, [item])}
      {...rest}
    >
      {children}
    </Button>
  )
}

/** A row's menu after its first click. If that came from the keyboard, another click highlights the first entry. */
function OpenedMenu<T extends Named>({ catalog, item, byKeyboard }: One<T> & { byKeyboard: boolean }) {
  const button = useRef<HTMLButtonElement>(null)
  useEffect(() => {
    if (byKeyboard) button.current?.click()
  }, [byKeyboard])
  const trigger = <IconButton ref={button} label={`Actions for ${item.name}`} icon={<Ellipsis />} size="sm" />
  return (
    <Menu defaultOpen={!byKeyboard} trigger={trigger}>
      <ActionItems catalog={catalog} items={[item]} />
    </Menu>
  )
}

/** The most likely action of a row, and the menu with all of them, which is only a button until it is opened. */
export function RowActions<T extends Named>({ catalog, item, main }: One<T> & { main?: Action<T> | undefined }) {
  const { inventory, busy, perform } = useActions()
  const [openedBy, setOpenedBy] = useState<'mouse' | 'keyboard' | null>(null)
  return (
    <span className="flex justify-end gap-0.5">
      {main && (
        <RowButton
          label={`${main.label} ${item.name}`}
          icon={<main.icon />}
          busy={busy.get(item.id) === main}
          disabledReason={reasonAgainst(main, item, inventory)}
          onClick={() => perform(catalog, main, [item])}
        />
      )}
      {openedBy === null ? (
        <RowButton
          label={`Actions for ${item.name}`}
          icon={<Ellipsis />}
          aria-haspopup="menu"
          aria-expanded={false}
          onClick={event => setOpenedBy(event.detail === 0 ? 'keyboard' : 'mouse')}
        />
      ) : (
        <OpenedMenu catalog={catalog} item={item} byKeyboard={openedBy === 'keyboard'} />
      )}
    </span>
  )
}
