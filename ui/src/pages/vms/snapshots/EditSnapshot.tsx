import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { ExpiryField } from '../../../components/ExpiryField.tsx'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { DELETED_THEN } from './SnapshotFields.tsx'
import { snapshotApi } from './snapshot-api.ts'

/** Changes the name, the notes and the expiry of a snapshot. */
export function EditSnapshot({ vm, snapshot, onClose }: { vm: Vm; snapshot: Snapshot; onClose: () => void }) {
  const form = useForm({
    resource: snapshot,
    read: () => snapshotApi.read(vm.id, snapshot),
    toDraft: ({ name, config }) => ({ name, description: config.description, expiresAt: config.expiresAt ?? null }),
    save: (_, { changes, ifMatch }) => snapshotApi.update(vm.id, snapshot.id, changes, ifMatch),
    refresh: [['vms']],
    onSuccess: onClose,
  })
  const reason = form.draft.name.trim() === '' ? 'Enter a name first' : null
  return (
    <FormDialog size="sm" onClose={onClose} title={`Edit ${snapshot.name}`} action="Save" reason={reason} submit={form}>
      <Field
        label="Name"
        {...((snapshot.config.scheduled || snapshot.config.undoesRevert) && {
          hint: 'Once renamed, it is no longer deleted automatically.',
        })}
      >
        <Input maxLength={100} {...form.text('name')} />
      </Field>
      <Field label="Notes">
        <TextArea rows={3} {...form.text('description')} />
      </Field>
      <ExpiryField
        hint={DELETED_THEN}
        value={form.draft.expiresAt}
        onChange={expiresAt => form.change({ expiresAt })}
      />
    </FormDialog>
  )
}
