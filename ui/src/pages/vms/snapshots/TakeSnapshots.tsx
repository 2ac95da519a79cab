import { useState } from 'react'
import type { SnapshotCreate, Vm } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { plural } from '../../../util/units.ts'
import { NameList, SkippedNotice } from '../NameList.tsx'
import { isOn } from '../vm-state.ts'
import { SnapshotFields } from './SnapshotFields.tsx'
import { snapshotApi } from './snapshot-api.ts'
import { newSnapshot, requestOf } from './snapshot-draft.ts'

type Props = {
  vms: readonly Vm[]
  skipped: number
  onClose: () => void
  onTake: (draft: SnapshotCreate) => void
}

/** Names the snapshots that are taken of several VMs. */
export function TakeSnapshots({ vms, skipped, onClose, onTake }: Props) {
  const [draft, setDraft] = useState(() => newSnapshot())
  const reason = draft.name.trim() === '' ? 'Enter a name first' : null
  return (
    <FormDialog
      requests={() => vms.map(vm => snapshotApi.take(vm.id, requestOf(draft)))}
      size="sm"
      onClose={onClose}
      title={`Take a snapshot of ${plural(vms.length, 'VM')}`}
      description="Each VM gets its own snapshot with this name."
      action="Take snapshot"
      reason={reason}
      onSubmit={() => onTake(draft)}
    >
      <NameList names={vms.map(vm => vm.name)} />
      <SkippedNotice count={skipped} />
      <SnapshotFields draft={draft} onChange={setDraft} isOn={vms.some(isOn)} />
    </FormDialog>
  )
}
