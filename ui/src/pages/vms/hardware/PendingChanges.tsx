import type { Vm } from '../../../../../mgmt/api-types.ts'
import { ActionButton } from '../../../actions/ActionMenu.tsx'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { Notice } from '../../../ui/Notice.tsx'

/** Pending changes of a running VM, and the restart that applies them. */
export function PendingChanges({ vm }: { vm: Vm }) {
  if (!vm.state.restartRequired) return null
  return (
    <Notice
      tone="info"
      title="Restart to apply changes"
      actions={<ActionButton catalog={VM_ACTIONS} action={VM.reboot} item={vm} />}
    >
      <ul className="my-1">
        {vm.state.pending.map(({ name, now, next }) => (
          <li key={name}>
            <span className="inline-block font-medium first-letter:uppercase">{name}</span>: {now} now, {next} after the
            restart
          </li>
        ))}
      </ul>
      A reboot from inside the guest does not apply them.
    </Notice>
  )
}
