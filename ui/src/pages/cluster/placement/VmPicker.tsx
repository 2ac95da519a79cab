import { useQuery } from '@tanstack/react-query'
import { X } from 'lucide-react'
import { queries } from '../../../api/queries.ts'
import { compareValues } from '../../../table/columns.ts'
import { Combobox } from '../../../ui/Combobox.tsx'
import { Field } from '../../../ui/Field.tsx'

type Props = {
  label?: string
  withTemplates?: boolean
  value: readonly string[]
  onChange: (ids: readonly string[]) => void
}

/** Chooses several VMs by their names. */
export function VmPicker({ label = 'Virtual machines', withTemplates = false, value, onChange }: Props) {
  const vms = useQuery(queries.vms()).data ?? []
  const items = vms
    .filter(({ id, config }) => !value.includes(id) && (withTemplates || !config.template))
    .map(({ id, name, state }) => ({ value: id, label: name, description: `On ${state.hostName}` }))
    .toSorted((a, b) => compareValues(a.label, b.label))
  const nameOf = (id: string) => vms.find(vm => vm.id === id)?.name ?? 'A deleted VM'
  return (
    <div className="flex flex-col gap-1.5">
      <Field label={label}>
        <Combobox
          clearOnSelect
          items={items}
          value={null}
          placeholder="Choose a virtual machine"
          onChange={id => id !== null && onChange([...value, id])}
        />
      </Field>
      {value.length > 0 && (
        <ul aria-label="Chosen virtual machines" className="flex flex-wrap gap-1">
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
