import { Combobox as Base } from '@base-ui/react/combobox'
import { Check, ChevronsUpDown } from 'lucide-react'
import { use, useState } from 'react'
import { cx } from '../util/cx.ts'
import { ReportInput, useFieldProps } from './Field.tsx'
import { controlClass } from './Input.tsx'

export type ComboboxItem = { value: string; label: string; description?: string | undefined }

type Props = {
  items: readonly ComboboxItem[]
  value: string | null
  onChange: (value: string | null) => void
  placeholder?: string
  emptyText?: string
  /** Empties the field after each choice and keeps the focus in it, for choosing several items in a row. */
  clearOnSelect?: boolean
  'aria-label'?: string
}

/** Maximum number of rendered entries; others are found by typing. */
const LIMIT = 200

/** The same array as long as it has the same elements. */
function useUnchanged(values: readonly string[]): readonly string[] {
  const [known, setKnown] = useState(values)
  if (known.length === values.length && known.every((value, index) => value === values[index])) return known
  setKnown(values)
  return values
}

/**
 * A select with a filter, for long lists. Base UI only gets the values as strings: pages create their items at every
 * render, and it would treat a new object as a new selection and replace the text being typed.
 */
export function Combobox(props: Props) {
  const { items, value, onChange, placeholder, emptyText = 'No results.', clearOnSelect, ...rest } = props
  const [query, setQuery] = useState('')
  const field = useFieldProps()
  const reportInput = use(ReportInput)
  const values = useUnchanged(items.map(item => item.value))
  const byValue = new Map(items.map(item => [item.value, item]))
  return (
    <Base.Root
      items={values}
      limit={LIMIT}
      value={value}
      onValueChange={next => {
        reportInput()
        onChange(next)
      }}
      {...(clearOnSelect && {
        inputValue: query,
        onInputValueChange: (text, { reason }) => setQuery(reason === 'item-press' ? '' : text),
      })}
      itemToStringLabel={(each: string) => byValue.get(each)?.label ?? ''}
    >
      <div className="relative">
        <Base.Input {...field} {...rest} placeholder={placeholder} className={cx(controlClass, 'pr-7')} />
        <Base.Trigger
          aria-label="Show choices"
          className="absolute inset-y-0 right-0 flex w-7 items-center justify-center text-ink-3"
        >
          <ChevronsUpDown className="size-3.5" />
        </Base.Trigger>
      </div>
      <Base.Portal>
        <Base.Positioner sideOffset={4} className="z-60 outline-none">
          <Base.Popup className="pop w-(--anchor-width) rounded-md bg-raised shadow-pop">
            <Base.Empty className="px-3 py-2 text-ink-3 empty:hidden">{emptyText}</Base.Empty>
            <Base.List className="max-h-72 overflow-y-auto p-1 empty:p-0">
              {(each: string) => (
                <Base.Item
                  key={each}
                  value={each}
                  className="flex items-center gap-2 rounded-xs px-2 py-1 outline-none select-none data-highlighted:bg-active"
                >
                  <span className="min-w-0 flex-1">
                    <span className="block truncate">{byValue.get(each)?.label}</span>
                    <span className="block truncate text-xs text-ink-3 empty:hidden">
                      {byValue.get(each)?.description}
                    </span>
                  </span>
                  <Base.ItemIndicator>
                    <Check className="size-3.5" />
                  </Base.ItemIndicator>
                </Base.Item>
              )}
            </Base.List>
          </Base.Popup>
        </Base.Positioner>
      </Base.Portal>
    </Base.Root>
  )
}
