import { type FormEvent, useId, useState } from 'react'
import type { Snapshot, Vm } from '../../../api/types.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { snapshotApi } from './snapshot-api.ts'

/** Changes the name and the notes of a snapshot. */
export function EditSnapshot({ vm, snapshot, onClose }: { vm: Vm; snapshot: Snapshot; onClose: () => void }) {
  const [name, setName] = useState(snapshot.name)
  const [description, setDescription] = useState(snapshot.config.description)
  const formId = useId()
  const save = useAction({
    title: `Change ${snapshot.name}`,
    run: () => snapshotApi.update(vm.id, snapshot.id, { name, description }),
    refresh: [['vms']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = name.trim() === '' ? 'Enter a name first' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) save.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Edit ${snapshot.name}`}
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={save.isPending} disabledReason={reason}>
            Save
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <Field
          label="Name"
          {...(snapshot.config.scheduled ? { hint: 'Once renamed, it is no longer deleted by the schedule.' } : {})}
        >
          <Input value={name} maxLength={100} onChange={event => setName(event.target.value)} />
        </Field>
        <Field label="Notes">
          <TextArea rows={3} value={description} onChange={event => setDescription(event.target.value)} />
        </Field>
        <FormError error={save.error} />
      </form>
    </Modal>
  )
}
