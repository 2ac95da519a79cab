import { X } from 'lucide-react'
import { nameIn } from '../util/name-in.ts'
import { Combobox, type ComboboxItem } from './Combobox.tsx'
import { Field } from './Field.tsx'

type Props = {
  label: string
  hint?: string
  /** In the singular, with its article, and in the plural. */
  nouns: readonly [string, string]
  /** Undefined until they have loaded. */
  items: readonly ComboboxItem[] | undefined
  /** By default the label of the item. */
  nameOf?: (id: string) => string
  value: readonly string[]
  onChange: (ids: string[]) => void
}

/** Chooses several items by their names. */
export function MultiPicker({ label, hint, nouns, items, value, onChange, ...props }: Props) {
  const names = items?.map(item => ({ id: item.value, name: item.label }))
  const { nameOf = (id: string) => nameIn(names, id) } = props
  return (
    <div className="flex flex-col gap-1.5">
      <Field label={label} hint={hint}>
        <Combobox
          clearOnSelect
          items={items?.filter(item => !value.includes(item.value)) ?? []}
          value={null}
          placeholder={`Choose ${nouns[0]}`}
          onChange={id => id !== null && onChange([...value, id])}
        />
      </Field>
      {value.length > 0 && (
        <ul aria-label={`Chosen ${nouns[1]}`} className="flex flex-wrap gap-1">
          {value.map(id => (
            <li key={id} className="inline-flex h-6 items-center gap-0.5 rounded-xs bg-hover pl-1.5 text-xs">
              {nameOf(id)}
              <button
                type="button"
                aria-label={`Remove ${nameOf(id)}`}
                onClick={() => onChange(value.filter(each => each !== id))}
                className="flex size-6 items-center justify-center rounded-xs text-ink-3 hover:text-ink"
              >
                <X className="size-3" />
              </button>
            </li>
          ))}
        </ul>
      )}
    </div>
  )
}
