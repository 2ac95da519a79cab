import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { isOn } from '../vm-state.ts'
import { SnapshotFields } from './SnapshotFields.tsx'
import { snapshotApi } from './snapshot-api.ts'
import { newSnapshot, requestOf } from './snapshot-draft.ts'

/** Names a snapshot and takes it. */
export function TakeSnapshot({ vm, onClose }: { vm: Vm; onClose: () => void }) {
  const [draft, setDraft] = useState(() => newSnapshot())
  const take = useAction({
    title: `Take a snapshot of ${vm.name}`,
    run: () => snapshotApi.take(vm.id, requestOf(draft)),
    refresh: [['vms'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = draft.name.trim() === '' ? 'Enter a name first' : null
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Take a snapshot of ${vm.name}`}
      description="Saves the current state of all disks and settings, so that you can revert to it."
      action="Take snapshot"
      reason={reason}
      submit={take}
    >
      <SnapshotFields draft={draft} onChange={setDraft} isOn={isOn(vm)} errors={fieldErrors(take.error)} />
    </FormDialog>
  )
}
