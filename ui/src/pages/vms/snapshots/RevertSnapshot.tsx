import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { isOn } from '../vm-state.ts'
import { snapshotApi } from './snapshot-api.ts'

/** The effect on a VM that is on. */
function consequence(vm: Vm, snapshot: Snapshot): string {
  if (snapshot.config.memory) return 'The guest resumes from the moment of the snapshot.'
  return isOn(vm) ? 'The VM is stopped and started again.' : 'The VM stays off.'
}

/** Asks before the current state is replaced, and offers to keep it. */
export function RevertSnapshot({ vm, snapshot, onClose }: { vm: Vm; snapshot: Snapshot; onClose: () => void }) {
  const [saves, setSaves] = useState(true)
  const [name, setName] = useState(`Before reverting to ${snapshot.name}`.slice(0, 100))
  const revert = useAction({
    title: `Revert ${vm.name}`,
    run: () => snapshotApi.revert(vm.id, snapshot.id, saves ? name : undefined),
    refresh: [['vms'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      size="sm"
      role="alertdialog"
      onClose={onClose}
      title={`Revert to ${snapshot.name}?`}
      description={`Disks and hardware settings are reverted to that state. ${consequence(vm, snapshot)}`}
      action="Revert"
      reason={saves && name.trim() === '' ? 'Enter a name for the new snapshot first' : null}
      danger
      submit={revert}
    >
      <Checkbox
        label="Take a snapshot of the current state first"
        hint={saves ? undefined : 'Everything written since the last snapshot will be lost.'}
        checked={saves}
        onChange={setSaves}
      />
      {saves && (
        <Field label="Name of the new snapshot">
          <Input value={name} maxLength={100} onChange={event => setName(event.target.value)} />
        </Field>
      )}
    </FormDialog>
  )
}
