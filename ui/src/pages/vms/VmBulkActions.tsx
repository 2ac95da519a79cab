import { ArrowRightLeft, FolderInput, Trash2 } from 'lucide-react'
import { useState } from 'react'
import { whyNot } from '../../../../mgmt/src/vms/vm.rules.ts'
import type { VmAction } from '../../../../mgmt/src/vms/vm.schema.ts'
import { useDenied } from '../../api/can.ts'
import type { Vm } from '../../api/types.ts'
import { Button } from '../../ui/Button.tsx'
import { BulkConfirm } from './BulkConfirm.tsx'
import { splitByReason } from './bulk.ts'
import { DeleteVmsDialog } from './DeleteVmsDialog.tsx'
import { MoveVms } from './folders/MoveVms.tsx'
import { MoveToHost } from './move/MoveToHost.tsx'
import { whyNotMove } from './move/move-plan.ts'
import { useHasOtherHosts } from './move/useMove.ts'
import { useBulkAction } from './useBulkAction.ts'
import { VmBulkMenu } from './VmBulkMenu.tsx'
import { POWER_ACTIONS } from './vm-actions.tsx'
import { vmApi } from './vm-api.ts'

const OFFERED: readonly VmAction[] = ['start', 'shutdown', 'stop']

/** Actions for the selected VMs. The confirmation says which of them are skipped. */
export function VmBulkActions({ selected, clear }: { selected: Vm[]; clear: () => void }) {
  const mayPower = useDenied('vms:power')
  const mayWrite = useDenied('vms:write')
  const [asked, setAsked] = useState<VmAction | 'delete' | 'folder' | 'host' | null>(null)
  const work = useBulkAction(clear)
  const split = (action: VmAction) => splitByReason(selected, vm => mayPower ?? whyNot(action, vm))
  const hasOtherHosts = useHasOtherHosts()
  const movable = splitByReason(selected, vm => mayWrite ?? whyNotMove(vm))
  const deletable = splitByReason(selected, vm => mayWrite ?? whyNot('delete', vm))

  const act = (action: VmAction) => {
    setAsked(null)
    work.mutate({ what: POWER_ACTIONS[action].label, vms: split(action).able, run: vm => vmApi.act(vm.id, action) })
  }
  return (
    <>
      {OFFERED.map(action => {
        const { why } = split(action)
        return (
          <Button
            key={action}
            icon={POWER_ACTIONS[action].icon}
            busy={work.isPending}
            disabledReason={why}
            onClick={() => setAsked(action)}
          >
            {POWER_ACTIONS[action].label}
          </Button>
        )
      })}
      {hasOtherHosts && (
        <Button icon={<ArrowRightLeft />} disabledReason={movable.why} onClick={() => setAsked('host')}>
          Migrate
        </Button>
      )}
      <Button icon={<FolderInput />} disabledReason={mayWrite} onClick={() => setAsked('folder')}>
        Move to folder
      </Button>
      <VmBulkMenu selected={selected} clear={clear} />
      <Button
        variant="danger-ghost"
        icon={<Trash2 />}
        busy={work.isPending}
        disabledReason={deletable.why}
        onClick={() => setAsked('delete')}
      >
        Delete
      </Button>
      {asked === 'folder' && <MoveVms vms={selected} onClose={() => setAsked(null)} />}
      {asked === 'host' && <MoveToHost vms={movable.able} onClose={() => setAsked(null)} onMoved={clear} />}
      {asked === 'delete' && (
        <DeleteVmsDialog
          vms={deletable.able}
          skipped={deletable.skipped}
          onClose={() => setAsked(null)}
          onDelete={withDisks => {
            setAsked(null)
            work.mutate({ what: 'Delete', vms: deletable.able, run: vm => vmApi.delete(vm.id, withDisks) })
          }}
        />
      )}
      {asked !== null && asked !== 'delete' && asked !== 'folder' && asked !== 'host' && (
        <BulkConfirm
          action={POWER_ACTIONS[asked]}
          {...split(asked)}
          onClose={() => setAsked(null)}
          onConfirm={() => act(asked)}
        />
      )}
    </>
  )
}
