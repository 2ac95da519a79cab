import { useState } from 'react'
import type { Vm, Volume } from '../../../../../mgmt/api-types.ts'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { useAction } from '../../../components/useAction.ts'
import { RadioCards } from '../../../ui/RadioCards.tsx'
import { undoingAll, undoSentence, useUndoHours } from '../../recycle-bin/undo.ts'
import { type VmDisk, vmApi } from '../vm-api.ts'

type Props = { vm: Vm; disk: VmDisk; volume: Volume | undefined; onClose: () => void }

/** Removes a disk from a VM, and asks what happens to its data. */
export function DetachDisk({ vm, disk, volume, onClose }: Props) {
  const [fate, setFate] = useState<'keep' | 'delete'>(disk.removal === 'delete-volume' ? 'delete' : 'keep')
  const name = volume?.name ?? 'the disk'
  const hours = useUndoHours([vm]) ?? 0
  const detach = useAction({
    title: `Detach ${name}`,
    run: () => vmApi.removeDisk(vm.id, disk.id, fate === 'delete'),
    done: fate === 'delete' ? `Detaching and deleting ${name}` : `Detaching ${name}`,
    undo: ({ taskId }) => fate === 'delete' && hours > 0 && undoingAll([{ id: disk.volumeId, taskId }]),
    refresh: [['vms'], ['volumes'], ['tasks']],
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <FormDialog
      size="sm"
      role="alertdialog"
      onClose={onClose}
      title={`Detach ${name}?`}
      description={
        vm.state.power === 'off'
          ? undefined
          : 'The VM is running: unmount the disk in the guest first, or you may lose data.'
      }
      action={fate === 'delete' ? 'Detach and delete' : 'Detach'}
      danger
      submit={detach}
    >
      <RadioCards
        label="What should happen to the volume?"
        columns={1}
        value={fate}
        onChange={setFate}
        cards={[
          {
            value: 'keep',
            label: 'Keep it',
            description: 'It remains under Storage → Volumes and can be attached again.',
          },
          {
            value: 'delete',
            label: 'Delete it',
            description: hours > 0 ? undoSentence(hours) : 'All data on it will be lost.',
          },
        ]}
      />
    </FormDialog>
  )
}
