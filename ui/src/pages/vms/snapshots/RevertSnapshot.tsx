import { useState } from 'react'
import type { Snapshot, Vm } from '../../../../../mgmt/api-types.ts'
import { api } from '../../../api/client.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { succeeded } from '../../../plan/remedies.ts'
import { Checkbox } from '../../../ui/Checkbox.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { plural } from '../../../util/units.ts'
import { undoing, useUndoHours } from '../../recycle-bin/undo.ts'
import { isOn } from '../vm-state.ts'
import { snapshotApi } from './snapshot-api.ts'

/** The effect on a VM that is on. */
function consequence(vm: Vm, resumes: boolean): string {
  if (resumes) return 'The guest resumes from the moment of the snapshot.'
  return isOn(vm) ? 'The VM is stopped and started again.' : 'The VM stays off.'
}

const keptFor = (hours: number | undefined) =>
  hours ? `Reverting to it undoes this. It expires after ${plural(hours, 'hour')}, unless you rename it.` : undefined

/** Returns to the snapshot that the revert of this task has taken. */
async function revertBack(vmId: string, taskId: string): Promise<void> {
  await succeeded(taskId)
  const { items } = await api('GET', '/vms/{id}/snapshots', { params: { id: vmId }, query: { limit: 1000 } })
  const before = items.findLast(({ config }) => config.undoesRevert)
  if (before === undefined) throw new Error('The snapshot of the former state has been deleted.')
  await succeeded((await snapshotApi.revert(vmId, before.id, {})).taskId)
}

type Props = { vm: Vm; snapshot: Snapshot; onClose: () => void }

/** Asks before the current state is replaced, and keeps that unless the user discards it. */
export function RevertSnapshot({ vm, snapshot, onClose }: Props) {
  const [saves, setSaves] = useState(true)
  const hours = useUndoHours([vm])
  const [wantsMemory, setWantsMemory] = useState(true)
  const { memory } = snapshot.config
  const { memoryProblem, warnings = [] } = snapshot.state
  const resumes = memory && wantsMemory && memoryProblem === undefined
  const request = {
    ...(!saves && { discardCurrentState: true }),
    ...(memory && !resumes && { withoutMemory: true }),
  }
  const revert = useAction({
    title: `Revert ${vm.name}`,
    run: () => snapshotApi.revert(vm.id, snapshot.id, request),
    done: `Reverting ${vm.name}`,
    undo: ({ taskId }) => saves && Boolean(hours) && undoing(() => revertBack(vm.id, taskId)),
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
        hint={saves ? keptFor(hours) : 'Everything written since the last snapshot will be lost.'}
        checked={saves}
        onChange={setSaves}
      />
    </FormDialog>
  )
}
