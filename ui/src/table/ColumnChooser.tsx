import { Columns3, RotateCcw } from 'lucide-react'
import { IconButton } from '../ui/IconButton.tsx'
import { Menu, MenuCheckbox, MenuItem, MenuSeparator } from '../ui/Menu.tsx'
import type { Column, ColumnChoice } from './columns.ts'

export type Chooser = { choice: ColumnChoice; onChange: (choice: ColumnChoice) => void }
type Props<T> = Chooser & { all: readonly Column<T>[]; shown: readonly Column<T>[] }

/** Shows and hides columns. The first one, which names the row, and the actions always stay. */
export function ColumnChooser<T>({ all, shown, choice, onChange }: Props<T>) {
  const offered = all.slice(1).filter(({ header }) => header !== '')
  return (
    <Menu trigger={<IconButton label="Columns" icon={<Columns3 />} />}>
      {offered.map(column => (
        <MenuCheckbox
          key={column.id}
          checked={shown.includes(column)}
          onChange={checked => onChange({ ...choice, [column.id]: checked })}
        >
          {column.header}
        </MenuCheckbox>
      ))}
      <MenuSeparator />
      <MenuItem icon={<RotateCcw />} onSelect={() => onChange({})}>
        Reset columns
      </MenuItem>
    </Menu>
  )
}
