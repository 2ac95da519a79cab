import { useState } from 'react'
import { projectIdOf } from '../../../../mgmt/src/core/api/project-id.ts'
import type { DialogProps } from '../../actions/action.ts'
import { useProjects } from '../../api/access-queries.ts'
import { api } from '../../api/client.ts'
import type { Vm } from '../../api/types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Select } from '../../ui/Select.tsx'

export function TransferVms({ items, item, onClose, onDone }: DialogProps<Vm>) {
  const [projectId, setProjectId] = useState('')
  const options = useProjects()
    .filter(({ id }) => items.some(vm => projectIdOf(vm) !== id))
    .map(({ id, name }) => ({ value: id, label: name }))
  const title = `Transfer ${items.length === 1 ? item.name : `${items.length} VMs`}`
  const transfer = ({ id }: Vm) => api('POST', '/vms/{id}/actions/transfer', { params: { id }, body: { projectId } })
  const save = useAction({
    title,
    quiet: true,
    // Repeating it after a failure changes nothing for those that were transferred.
    async run() {
      for (const vm of items) await transfer(vm)
    },
    refresh: [['vms'], ['volumes']],
    onSuccess() {
      onDone()
      onClose()
    },
  })
  return (
    <FormDialog
      size="sm"
      title={title}
      description="A VM keeps running, and takes its volumes and snapshots along. Existing backups stay in the former project."
      action="Transfer"
      reason={projectId ? null : 'Choose a project'}
      submit={save}
      requests={() => items.map(transfer)}
      onClose={onClose}
    >
      <Field label="Project">
        <Select options={options} placeholder="Choose a project" value={projectId} onChange={setProjectId} />
      </Field>
    </FormDialog>
  )
}
