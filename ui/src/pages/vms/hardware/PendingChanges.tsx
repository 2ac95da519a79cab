import { RotateCw } from 'lucide-react'
import type { Vm } from '../../../api/types.ts'
import { Button } from '../../../ui/Button.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { useVmPower } from '../useVmPower.ts'

/** Pending changes of a running VM, and the restart that applies them. */
export function PendingChanges({ vm }: { vm: Vm }) {
  const power = useVmPower(vm)
  if (!vm.state.restartRequired) return null
  return (
    <Notice
      tone="info"
      title="Restart to apply changes"
      actions={
        <Button
          icon={<RotateCw />}
          busy={power.busy === 'reboot'}
          disabledReason={power.reason('reboot')}
          onClick={() => power.run('reboot')}
        >
          Reboot
        </Button>
      }
    >
      <ul className="my-1">
        {vm.state.pending.map(({ name, now, next }) => (
          <li key={name}>
            <span className="inline-block font-medium first-letter:uppercase">{name}</span>: {now} now, {next} after the
            restart
          </li>
        ))}
      </ul>
      Rebooting the guest is not enough.
    </Notice>
  )
}
