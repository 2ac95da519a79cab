import type { Cluster } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { nameProblem } from '../names.ts'

export function RenameDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const form = useForm({
    resource: cluster,
    read: () => api('GET', '/cluster'),
    toDraft: ({ name }) => ({ name }),
    save: body => api('PATCH', '/cluster', { body }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  const problem = nameProblem(form.draft.name, new Set(), 'cluster')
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
