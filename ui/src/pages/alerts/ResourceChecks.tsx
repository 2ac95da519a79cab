import { Checkbox } from '../../ui/Checkbox.tsx'

type Props = {
  legend: string
  items: readonly { id: string; name: string }[] | undefined
  value: readonly string[]
  onChange: (ids: string[]) => void
}

/** Selects hosts or pools. One that no longer exists stays listed until it is deselected. */
export function ResourceChecks({ legend, items, value, onChange }: Props) {
  if (items === undefined) return null
  const deleted = value.filter(id => !items.some(item => item.id === id)).map(id => ({ id, name: '(deleted)' }))
  return (
    <fieldset className="flex flex-wrap gap-x-4 gap-y-1.5">
      <legend className="mb-1.5 text-sm font-medium">{legend}</legend>
      {[...items, ...deleted].map(({ id, name }) => (
        <Checkbox
          key={id}
          label={name}
          checked={value.includes(id)}
          onChange={isOn => onChange(isOn ? [...value, id] : value.filter(each => each !== id))}
        />
      ))}
    </fieldset>
  )
}
