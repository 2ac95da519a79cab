import type { Cluster } from '../../../../mgmt/api-types.ts'
import { nameProblem } from '../../../../mgmt/src/core/api/name.rules.ts'
import { api, getTagged } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'

export function RenameDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const form = useForm({
    resource: cluster,
    read: () => getTagged('/cluster'),
    toDraft: ({ name }) => ({ name }),
    save: (body, { ifMatch }) => api('PATCH', '/cluster', { body, ifMatch }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  const problem = nameProblem(form.draft.name)
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title="Rename the cluster"
      action="Save"
      reason={problem ?? form.unchanged}
      submit={form}
    >
      <Field label="Name" error={problem ?? form.errors.name}>
        <Input {...form.text('name')} />
      </Field>
    </FormDialog>
  )
}
