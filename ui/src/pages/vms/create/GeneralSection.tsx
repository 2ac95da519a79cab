import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { HostField } from './HostField.tsx'
import type { VmCreateForm } from './useVmCreate.ts'

/** The name and the host. */
export function GeneralSection({ form }: { form: VmCreateForm }) {
  const { draft, dispatch } = form
  return (
    <div className="grid gap-3 sm:grid-cols-2">
      <Field label="Name" required error={form.errorOf('name')}>
        <Input
          value={draft.name}
          onBlur={() => form.touch('name')}
          onChange={event => {
            form.touch('name')
            dispatch({ type: 'name', name: event.target.value })
          }}
        />
      </Field>
      <HostField form={form} />
    </div>
  )
}
