import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { snapshotApi } from './snapshot-api.ts'

/** Changes the name and the notes of a snapshot. */
export function EditSnapshot({ vm, snapshot, onClose }: { vm: Vm; snapshot: Snapshot; onClose: () => void }) {
  const [name, setName] = useState(snapshot.name)
  const [description, setDescription] = useState(snapshot.config.description)
  const save = useAction({
    title: `Change ${snapshot.name}`,
    run: () => snapshotApi.update(vm.id, snapshot.id, { name, description }),
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = name.trim() === '' ? 'Enter a name first' : null
  return (
    <FormDialog size="sm" onClose={onClose} title={`Edit ${snapshot.name}`} action="Save" reason={reason} submit={save}>
      <Field
        label="Name"
        {...(snapshot.config.scheduled ? { hint: 'Once renamed, it is no longer deleted by the schedule.' } : {})}
      >
        <Input value={name} maxLength={100} onChange={event => setName(event.target.value)} />
      </Field>
      <Field label="Notes">
        <TextArea rows={3} value={description} onChange={event => setDescription(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
