import { type FormEvent, useId, useState } from 'react'
import { fieldErrors } from '../../../api/errors.ts'
import type { Vm } from '../../../api/types.ts'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Modal } from '../../../ui/Modal.tsx'
import { isOn } from '../vm-state.ts'
import { SnapshotFields } from './SnapshotFields.tsx'
import { snapshotApi } from './snapshot-api.ts'
import { newSnapshot, requestOf } from './snapshot-draft.ts'

/** Names a snapshot and takes it. */
export function TakeSnapshot({ vm, onClose }: { vm: Vm; onClose: () => void }) {
  const [draft, setDraft] = useState(() => newSnapshot())
  const formId = useId()
  const take = useAction({
    title: `Take a snapshot of ${vm.name}`,
    run: () => snapshotApi.take(vm.id, requestOf(draft)),
    refresh: [['vms'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  const reason = draft.name.trim() === '' ? 'Enter a name first' : null
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) take.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Take a snapshot of ${vm.name}`}
      description="Saves the current state of all disks and settings, so that you can revert to it."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={take.isPending} disabledReason={reason}>
            Take snapshot
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <SnapshotFields draft={draft} onChange={setDraft} isOn={isOn(vm)} errors={fieldErrors(take.error)} />
        <FormError error={take.error} />
      </form>
    </Modal>
  )
}
