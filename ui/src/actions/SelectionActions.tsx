import { Ellipsis } from 'lucide-react'
import { Button } from '../ui/Button.tsx'
import { Menu } from '../ui/Menu.tsx'
import { ActionItems } from './ActionMenu.tsx'
import type { Action, Catalog, Named } from './action.ts'
import { menuSections } from './menu-entries.ts'
import { useActions } from './useActions.ts'

type Props<T extends Named> = { catalog: Catalog<T>; selected: readonly T[]; clear: () => void }

const isInMenu = <T,>({ selection }: Action<T>) => selection === 'menu'

/** The actions for selected rows: frequent ones as buttons, the others in a menu. */
export function SelectionActions<T extends Named>({ catalog, selected, clear }: Props<T>) {
  const { inventory, busy, perform } = useActions()
  const buttons = menuSections(catalog, selected, inventory, ({ selection }) => selection === 'button').flat()
  return (
    <>
      {buttons.map(({ action, reason }) => (
        <Button
          key={action.label}
          variant={action.danger ? 'danger-ghost' : 'default'}
          icon={<action.icon />}
          busy={selected.some(({ id }) => busy.get(id) === action)}
          disabledReason={reason}
          onClick={() => perform(catalog, action, selected, { isSelection: true, onDone: clear })}
        >
          {action.label}
        </Button>
      ))}
      {catalog.sections.flat().some(isInMenu) && (
        <Menu trigger={<Button icon={<Ellipsis />}>More</Button>}>
          <ActionItems catalog={catalog} items={selected} isSelection isOffered={isInMenu} onDone={clear} />
        </Menu>
      )}
    </>
  )
}
