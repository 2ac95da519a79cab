import type { Vm } from '../../../../../mgmt/api-types.ts'
import { isOnlyUnderWay } from '../../../../../mgmt/src/vms/hardware/under-way.rules.ts'
import { ActionButton } from '../../../actions/ActionMenu.tsx'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { Notice } from '../../../ui/Notice.tsx'
import { pendingText, pendingTitle } from '../vm-state.ts'

/** Pending changes of a running VM, and the restart that applies them. */
export function PendingChanges({ vm }: { vm: Vm }) {
  if (!vm.state.restartRequired) return null
  const needsRestart = !isOnlyUnderWay(vm.state)
  return (
    <Notice
      tone="info"
      title={pendingTitle(vm)}
      actions={needsRestart && <ActionButton catalog={VM_ACTIONS} action={VM.reboot} item={vm} />}
    >
      <ul className="my-1">
        {vm.state.pending.map(change => (
          <li key={change.name}>
            <span className="inline-block font-medium first-letter:uppercase">{change.name}</span>:{' '}
            {pendingText(change)}
          </li>
        ))}
      </ul>
      {needsRestart && 'A reboot from inside the guest does not apply them.'}
    </Notice>
  )
}
