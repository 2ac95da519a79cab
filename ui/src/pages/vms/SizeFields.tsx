import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { Select } from '../../ui/Select.tsx'
import type { MemoryUnit, VmDraft } from './create/draft.ts'

type Size = Pick<VmDraft, 'cpus' | 'memory'>
type Props = {
  value: Size
  onChange: (values: Partial<Size>) => void
  errors: { cpus?: string | undefined; memory?: string | undefined }
  hints?: { cpus?: string | undefined; memory?: string | undefined }
  disabled?: boolean
}

const UNITS: { value: MemoryUnit; label: string }[] = [
  { value: 'MiB', label: 'MiB' },
  { value: 'GiB', label: 'GiB' },
]

type MemoryProps = {
  /** Label of the unit. */
  label: string
  value: VmDraft['memory']
  onChange: (value: VmDraft['memory']) => void
  disabled?: boolean
}

export function MemoryInput({ label, value, onChange, disabled = false }: MemoryProps) {
  return (
    <span className="flex gap-2">
      <Input
        inputMode="decimal"
        disabled={disabled}
        value={value.amount}
        onChange={event => onChange({ ...value, amount: event.target.value })}
      />
      <Select
        id={label.replaceAll(' ', '-')}
        aria-label={label}
        className="w-24 shrink-0"
        disabled={disabled}
        options={UNITS}
        value={value.unit}
        onChange={unit => onChange({ ...value, unit })}
      />
    </span>
  )
}

/** Number of CPUs and amount of memory. */
export function SizeFields({ value, onChange, errors, hints = {}, disabled = false }: Props) {
  const { memory } = value
  return (
    <div className="grid gap-3 sm:grid-cols-2">
      <Field label="CPUs" error={errors.cpus} hint={hints.cpus}>
        <Input
          inputMode="numeric"
          disabled={disabled}
          value={value.cpus}
          onChange={event => onChange({ cpus: event.target.value })}
        />
      </Field>
      <Field label="Memory" error={errors.memory} hint={hints.memory}>
        <MemoryInput
          label="Unit of memory"
          disabled={disabled}
          value={memory}
          onChange={value => onChange({ memory: value })}
        />
      </Field>
    </div>
  )
}
