import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { nameBeforeRevert } from '../../../../../mgmt/src/vms/snapshots/snapshot-name.rules.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { isOn } from '../vm-state.ts'
import { snapshotApi } from './snapshot-api.ts'

/** The effect on a VM that is on. */
function consequence(vm: Vm, resumes: boolean): string {
  if (resumes) return 'The guest resumes from the moment of the snapshot.'
  return isOn(vm) ? 'The VM is stopped and started again.' : 'The VM stays off.'
}

type Props = { vm: Vm; snapshot: Snapshot; snapshots: readonly Snapshot[]; onClose: () => void }

/** Asks before the current state is replaced, and keeps that unless the user discards it. */
export function RevertSnapshot({ vm, snapshot, snapshots, onClose }: Props) {
  const [saves, setSaves] = useState(true)
  const [name, setName] = useState(() =>
    nameBeforeRevert(
      snapshot.name,
      snapshots.map(each => each.name),
    ),
  )
  const [wantsMemory, setWantsMemory] = useState(true)
  const { memory } = snapshot.config
  const { memoryProblem, warnings = [] } = snapshot.state
  const resumes = memory && wantsMemory && memoryProblem === undefined
  const request = {
    ...(saves ? { saveAs: name } : { discardCurrentState: true }),
    ...(memory && !resumes && { withoutMemory: true }),
  }
  const revert = useAction({
    title: `Revert ${vm.name}`,
    run: () => snapshotApi.revert(vm.id, snapshot.id, request),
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
      description={`Disks and hardware settings are reverted to that state. ${consequence(vm, resumes)}`}
      action={request.withoutMemory ? 'Revert without memory' : 'Revert'}
      reason={saves && name.trim() === '' ? 'Enter a name for the new snapshot first' : null}
      danger
      submit={revert}
    >
      {[memoryProblem ?? [], warnings].flat().map(text => (
        <Notice key={text} tone="warn">
          {text}
        </Notice>
      ))}
      {memory && memoryProblem === undefined && (
        <Checkbox
          label="Restore the memory"
          hint={resumes ? undefined : 'The guest finds its disks as after a power failure.'}
          checked={wantsMemory}
          onChange={setWantsMemory}
        />
      )}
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
