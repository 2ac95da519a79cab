import type { ReactNode } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { ActionButton } from '../../../actions/ActionMenu.tsx'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import type { Tagged } from '../../../api/client.ts'
import { returnKeys } from '../../../components/console/console-focus.ts'
import { CdromCard } from '../hardware/CdromCard.tsx'
import { BootOnce } from './BootOnce.tsx'

const POWER = [VM.start, VM.resume, VM.shutdown, VM.reboot, VM.reset, VM.stop]

/** What it takes to rescue a guest, beside its screen. It stays there while the VM is off. */
export function ConsoleTools({ vm, children }: { vm: Tagged<Vm>; children: ReactNode }) {
  return (
    <aside
      aria-label="Console tools"
      onClickCapture={returnKeys}
      className="flex shrink-0 flex-col gap-3 overflow-y-auto p-3 max-md:max-h-1/2 max-md:border-t md:w-84 md:border-l"
    >
      <div className="grid grid-cols-2 gap-1.5">
        {POWER.filter(action => action.applies(vm)).map(action => (
          <ActionButton key={action.label} catalog={VM_ACTIONS} action={action} item={vm} />
        ))}
      </div>
      <CdromCard vm={vm} />
      <BootOnce vm={vm} />
      {children}
    </aside>
  )
}
