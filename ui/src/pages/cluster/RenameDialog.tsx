import { useState } from 'react'
import type { Cluster } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { nameProblem } from '../names.ts'

export function RenameDialog({ cluster, onClose }: { cluster: Cluster; onClose: () => void }) {
  const [name, setName] = useState(cluster.name)
  const rename = useAction({
    title: 'Rename the cluster',
    quiet: true,
    run: () => api('PATCH', '/cluster', { body: { name } }),
    refresh: [['members']],
    onSuccess: onClose,
  })
  const problem = nameProblem(name, new Set(), 'cluster')
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title="Rename the cluster"
      action="Save"
      reason={problem ?? (name === cluster.name ? 'No changes to save' : null)}
      submit={rename}
    >
      <Field label="Name" error={problem ?? fieldErrors(rename.error).name}>
        <Input value={name} onChange={event => setName(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
