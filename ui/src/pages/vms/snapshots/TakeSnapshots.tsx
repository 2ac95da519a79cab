import { type FormEvent, useId, useState } from 'react'
import type { SnapshotCreate, Vm } from '../../../api/types.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { plural } from '../../../util/units.ts'
import { NameList, SkippedNotice } from '../NameList.tsx'
import { isOn } from '../vm-state.ts'
import { SnapshotFields } from './SnapshotFields.tsx'
import { newSnapshot } from './snapshot-draft.ts'

type Props = {
  vms: readonly Vm[]
  skipped: number
  onClose: () => void
  onTake: (draft: SnapshotCreate) => void
}

/** Names the snapshots that are taken of several VMs. */
export function TakeSnapshots({ vms, skipped, onClose, onTake }: Props) {
  const [draft, setDraft] = useState(() => newSnapshot())
  const formId = useId()
  const reason = draft.name.trim() === '' ? 'Enter a name first' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) onTake(draft)
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Take a snapshot of ${plural(vms.length, 'VM')}`}
      description="Each VM gets its own snapshot with this name."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" disabledReason={reason}>
            Take snapshot
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <NameList names={vms.map(vm => vm.name)} />
        <SkippedNotice count={skipped} />
        <SnapshotFields draft={draft} onChange={setDraft} isOn={vms.some(isOn)} />
      </form>
    </Modal>
  )
}
