import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Vm } from '../../../../mgmt/api-types.ts'
import { FRESH } from '../../plan/check.ts'
import { PlanDialog } from '../../plan/PlanDialog.tsx'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { plural } from '../../util/units.ts'
import { undoSentence } from '../recycle-bin/undo.ts'
import { NameList, SkippedNotice } from './NameList.tsx'
import { deletionPlan, type Related, readRelations, remainingClones } from './relations.ts'
import { vmApi } from './vm-api.ts'

type Props = {
  vms: readonly Vm[]
  /** How many of the selected cannot be deleted now. */
  skipped?: number
  onClose: () => void
  onDelete: (deleteVolumes: boolean, related: readonly Related[], isFinal: boolean) => void
}

function diskHint(disks: number, deleted: boolean, isFinal: boolean): string | undefined {
  if (deleted && !isFinal) return undefined
  if (deleted) return disks === 1 ? 'All data on it will be lost.' : 'All data on them will be lost.'
  return disks === 1
    ? 'It is kept as a volume that another VM can use.'
    : 'They are kept as volumes that other VMs can use.'
}

/** Shows what depends on VMs before they are deleted. If that is final, the user has to type the name, or their number. */
export function DeleteVmsDialog({ vms, skipped = 0, onClose, onDelete }: Props) {
  const [withDisks, setWithDisks] = useState(true)
  const check = useQuery({
    queryKey: ['vm-deletion', vms.map(({ id }) => id)],
    queryFn: () => readRelations(vms),
    ...FRESH,
  })
  const related = check.data ?? []
  const hours = check.data && Math.min(...related.map(({ undoHours = 0 }) => undoHours))
  const [only] = vms
  const single = vms.length === 1 && only !== undefined
  const all = vms.flatMap(vm => vm.config.disks)
  const attached = all.filter(disk => disk.attached).length
  const disks = all.length - attached
  const isBlocked = withDisks && disks > 0 && remainingClones(related).length > 0
  const blocked = 'Delete the linked clones first, or keep the disks'
  return (
    <PlanDialog
      requests={() => vms.map(vm => vmApi.delete(vm.id, withDisks))}
      role="alertdialog"
      onClose={onClose}
      title={single ? `Delete ${only.name}?` : `Delete ${plural(vms.length, 'virtual machine')}?`}
      description={hours === undefined ? undefined : undoSentence(hours)}
      check={check}
      plan={check.data && deletionPlan(related)}
      {...(hours === 0 && { typeName: single ? only.name : `delete ${vms.length}` })}
      action="Delete"
      reason={isBlocked ? blocked : null}
      danger
      onSubmit={() => onDelete(withDisks, related, !hours)}
    >
      {!single && <NameList names={vms.map(vm => vm.name)} />}
      <SkippedNotice count={skipped} />
      {disks > 0 && (
        <Checkbox
          checked={withDisks}
          onChange={setWithDisks}
          label={`Also delete ${single ? 'its' : 'their'} ${disks === 1 ? 'disk' : plural(disks, 'disk')}`}
          hint={isBlocked ? <span className="text-bad">{blocked}.</span> : diskHint(disks, withDisks, hours === 0)}
        />
      )}
      {attached > 0 && (
        <p className="text-ink-2">
          {attached === 1 ? '1 volume that was only attached is' : `${attached} volumes that were only attached are`}{' '}
          kept.
        </p>
      )}
    </PlanDialog>
  )
}
