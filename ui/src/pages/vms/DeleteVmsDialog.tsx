import { useRef, useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { TypedPhrase } from '../../ui/TypedPhrase.tsx'
import { plural } from '../../util/units.ts'
import { NameList, SkippedNotice } from './NameList.tsx'
import { vmApi } from './vm-api.ts'

type Props = {
  vms: readonly Vm[]
  /** How many of the selected cannot be deleted now. */
  skipped?: number
  onClose: () => void
  onDelete: (deleteVolumes: boolean) => void
}

function diskHint(disks: number, deleted: boolean): string {
  if (deleted) return disks === 1 ? 'All data on it will be lost.' : 'All data on them will be lost.'
  return disks === 1
    ? 'It is kept as a volume that another VM can use.'
    : 'They are kept as volumes that other VMs can use.'
}

/** Asks before VMs are deleted; the user has to type the VM's name, or their number. */
export function DeleteVmsDialog({ vms, skipped = 0, onClose, onDelete }: Props) {
  const [typed, setTyped] = useState('')
  const [withDisks, setWithDisks] = useState(true)
  const input = useRef<HTMLInputElement>(null)
  const [only] = vms
  const single = vms.length === 1 && only !== undefined
  const phrase = single ? only.name : `delete ${vms.length}`
  const disks = vms.reduce((sum, vm) => sum + vm.config.disks.length, 0)
  return (
    <FormDialog
      requests={() => vms.map(vm => vmApi.delete(vm.id, withDisks))}
      role="alertdialog"
      size="sm"
      onClose={onClose}
      title={single ? `Delete ${only.name}?` : `Delete ${plural(vms.length, 'virtual machine')}?`}
      description="This cannot be undone."
      initialFocus={input}
      action="Delete"
      reason={typed === phrase ? null : `Type ${phrase} to confirm`}
      danger
      onSubmit={() => onDelete(withDisks)}
    >
      {!single && <NameList names={vms.map(vm => vm.name)} />}
      <SkippedNotice count={skipped} />
      {disks > 0 && (
        <Checkbox
          checked={withDisks}
          onChange={setWithDisks}
          label={`Also delete ${single ? 'its' : 'their'} ${disks === 1 ? 'disk' : plural(disks, 'disk')}`}
          hint={diskHint(disks, withDisks)}
        />
      )}
      <TypedPhrase ref={input} phrase={phrase} typed={typed} onChange={setTyped} />
    </FormDialog>
  )
}
