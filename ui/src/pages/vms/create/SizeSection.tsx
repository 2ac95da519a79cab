import { Field } from '../../../ui/Field.tsx'
import { Select } from '../../../ui/Select.tsx'
import { formatMiB, plural } from '../../../util/units.ts'
import { SizeFields } from '../SizeFields.tsx'
import { PRESETS, presetOf } from './draft.ts'
import type { VmCreateForm } from './useVmCreate.ts'

const OPTIONS = [
  ...PRESETS.map(({ id, label, cpus, memoryMiB }) => ({
    value: id,
    label: `${label}: ${plural(cpus, 'CPU')}, ${formatMiB(memoryMiB)}`,
  })),
  { value: '', label: 'Custom', disabled: true },
]

/** CPUs and memory: a common size, or exact values. */
export function SizeSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch, warnings } = form
  return (
    <div className="grid gap-3 sm:grid-cols-3">
      <Field label="Preset">
        <Select
          options={OPTIONS}
          value={presetOf(draft)?.id ?? ''}
          onChange={id => {
            const preset = PRESETS.find(each => each.id === id)
            if (preset) dispatch({ type: 'preset', preset })
          }}
        />
      </Field>
      <div className="sm:col-span-2">
        <SizeFields
          value={draft}
          onChange={values => {
            if (values.cpus !== undefined) form.touch('cpus')
            if (values.memory !== undefined) form.touch('memory')
            dispatch({ type: 'set', values })
          }}
          errors={{ cpus: form.errorOf('cpus'), memory: form.errorOf('memory') }}
          hints={warnings}
        />
      </div>
    </div>
  )
}
