import type { SlowRemedy, Vm, VmUpdate } from '../../../../../mgmt/api-types.ts'
import { useActions } from '../../../actions/useActions.ts'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { useDenied } from '../../../api/can.ts'
import { ButtonLink } from '../../../components/Link.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { paths } from '../../../util/paths.ts'
import { vmApi } from '../vm-api.ts'

type Props = { vm: Vm; remedy: SlowRemedy; onEditLimits: (diskId: string | undefined) => void }

/** Applies a remedy that needs no choice, and otherwise opens its dialog or page. */
export function RemedyButton({ vm, remedy: { action, label, vmId, diskId }, onEditLimits }: Props) {
  const { perform, inventory } = useActions()
  const denied = useDenied('vms:write')
  const update = useAction({
    title: label,
    run: ({ change }: { change: VmUpdate; done: string }) => vmApi.update(vm.id, change, '*'),
    done: (_, { done }) => done,
    refresh: [['vms']],
  })
  const button = (onClick: () => void, reason?: string) => (
    <Button size="sm" busy={update.isPending} disabledReason={denied ?? reason} onClick={onClick}>
      {label}
    </Button>
  )
  switch (action) {
    case 'migrate':
    case 'move-disks': {
      const move = action === 'migrate' ? VM.migrate : VM.moveDisks
      return move.applies(vm, inventory) && button(() => perform(VM_ACTIONS, move, [vm]), move.whyNot(vm, inventory))
    }
    case 'raise-cpu-priority': {
      const cpuPriority = vm.config.cpuPriority === 'low' ? 'normal' : 'high'
      const done = `${vm.name} now has ${cpuPriority} CPU priority`
      return button(() => update.mutate({ change: { cpuPriority }, done }))
    }
    case 'remove-cpu-limit':
      return button(() => update.mutate({ change: { cpuLimitPercent: 100 }, done: `CPU limit of ${vm.name} removed` }))
    case 'edit-disk-limits':
      return button(() => onEditLimits(diskId))
    default:
      return (
        <ButtonLink size="sm" href={paths.vm(vmId, 'hardware')}>
          {label}
        </ButtonLink>
      )
  }
}
