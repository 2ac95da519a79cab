import {
  ArrowRightLeft,
  Copy,
  Database,
  Ellipsis,
  FolderInput,
  LayoutTemplate,
  Monitor,
  PackageOpen,
  Settings,
  Trash2,
} from 'lucide-react'
import { type ReactElement, useState } from 'react'
import { whyNot } from '../../../../mgmt/src/vms/vm.rules.ts'
import type { VmAction } from '../../../../mgmt/src/vms/vm.schema.ts'
import { useDenied } from '../../api/can.ts'
import type { Vm } from '../../api/types.ts'
import { useNavigateTo } from '../../components/Link.tsx'
import { useAction } from '../../components/useAction.ts'
import { IconButton } from '../../ui/IconButton.tsx'
import { Menu, MenuItem, MenuSeparator } from '../../ui/Menu.tsx'
import { paths } from '../../util/paths.ts'
import { ExportDialog } from '../exports/ExportDialog.tsx'
import { CloneVm } from './CloneVm.tsx'
import { DeleteVmsDialog } from './DeleteVmsDialog.tsx'
import { MoveVms } from './folders/MoveVms.tsx'
import { MoveToPool, useHasOtherPools } from './MoveToPool.tsx'
import { MoveToHost } from './move/MoveToHost.tsx'
import { whyNotMove } from './move/move-plan.ts'
import { useHasOtherHosts } from './move/useMove.ts'
import { useVmPower } from './useVmPower.ts'
import { POWER_ACTIONS } from './vm-actions.tsx'
import { vmApi } from './vm-api.ts'

const ORDER: readonly VmAction[] = ['start', 'resume', 'shutdown', 'reboot', 'pause', 'reset', 'stop']

/** Deleting a VM, with a confirmation. `ask` opens it; `dialog` has to be rendered. */
export function useVmDelete(vm: Vm, onDeleted?: () => void) {
  const denied = useDenied('vms:write')
  const [asking, setAsking] = useState(false)
  const remove = useAction({
    title: `Delete ${vm.name}`,
    run: (withDisks: boolean) => vmApi.delete(vm.id, withDisks),
    done: `Deleting ${vm.name}`,
    refresh: [['vms'], ['tasks']],
    onSuccess: () => onDeleted?.(),
  })
  const dialog = asking && (
    <DeleteVmsDialog
      vms={[vm]}
      onClose={() => setAsking(false)}
      onDelete={withDisks => {
        setAsking(false)
        remove.mutate(withDisks)
      }}
    />
  )
  return { reason: denied ?? whyNot('delete', vm) ?? null, ask: () => setAsking(true), dialog }
}

type Props = { vm: Vm; trigger?: ReactElement; defaultOpen?: boolean; onDeleted?: () => void }

/** All actions for a VM, in a menu; unavailable ones say why. */
export function VmPowerMenu({ vm, trigger, defaultOpen = false, onDeleted }: Props) {
  const power = useVmPower(vm)
  const remove = useVmDelete(vm, onDeleted)
  const denied = useDenied('vms:write')
  const [exporting, setExporting] = useState(false)
  const [cloning, setCloning] = useState(false)
  const [moving, setMoving] = useState<'folder' | 'host' | 'pool' | null>(null)
  const hasOtherHosts = useHasOtherHosts()
  const hasOtherPools = useHasOtherPools()
  const convert = useAction({
    title: `Convert ${vm.name}`,
    // Other changes in the meantime are kept.
    run: () => vmApi.update(vm.id, { template: !vm.config.template }, '*'),
    done: vm.config.template ? `${vm.name} was converted to a VM` : `${vm.name} was converted to a template`,
    refresh: [['vms']],
  })
  const go = useNavigateTo()
  return (
    <>
      <Menu
        defaultOpen={defaultOpen}
        trigger={trigger ?? <IconButton label={`Actions for ${vm.name}`} icon={<Ellipsis />} size="sm" />}
      >
        {ORDER.map(action => {
          const { label, icon, danger } = POWER_ACTIONS[action]
          return (
            <MenuItem
              key={action}
              icon={icon}
              {...(danger ? { danger } : {})}
              disabledReason={power.reason(action)}
              onSelect={() => power.run(action)}
            >
              {label}
            </MenuItem>
          )
        })}
        <MenuSeparator />
        <MenuItem
          icon={<Monitor />}
          disabledReason={whyNot('console', vm)}
          onSelect={() => go(paths.vm(vm.id, 'console'))}
        >
          Open console
        </MenuItem>
        <MenuItem icon={<Settings />} onSelect={() => go(paths.vm(vm.id, 'settings'))}>
          Settings
        </MenuItem>
        <MenuItem
          icon={<PackageOpen />}
          disabledReason={denied ?? whyNot('export', vm)}
          onSelect={() => setExporting(true)}
        >
          Export…
        </MenuItem>
        <MenuItem icon={<Copy />} disabledReason={denied ?? whyNot('snapshot', vm)} onSelect={() => setCloning(true)}>
          Clone…
        </MenuItem>
        {hasOtherHosts && (
          <MenuItem
            icon={<ArrowRightLeft />}
            disabledReason={denied ?? whyNotMove(vm)}
            onSelect={() => setMoving('host')}
          >
            Migrate…
          </MenuItem>
        )}
        {hasOtherPools && vm.config.disks.length > 0 && (
          <MenuItem
            icon={<Database />}
            disabledReason={denied ?? whyNot('moveDisk', vm)}
            onSelect={() => setMoving('pool')}
          >
            Move to another pool…
          </MenuItem>
        )}
        <MenuItem icon={<FolderInput />} disabledReason={denied} onSelect={() => setMoving('folder')}>
          Move to folder…
        </MenuItem>
        <MenuItem
          icon={<LayoutTemplate />}
          disabledReason={denied ?? whyNot('convert', vm)}
          onSelect={() => convert.mutate()}
        >
          {vm.config.template ? 'Convert to VM' : 'Convert to template'}
        </MenuItem>
        <MenuSeparator />
        <MenuItem icon={<Trash2 />} danger disabledReason={remove.reason} onSelect={remove.ask}>
          Delete…
        </MenuItem>
      </Menu>
      {exporting && <ExportDialog of={vm} kind="vms" onClose={() => setExporting(false)} />}
      {moving === 'folder' && <MoveVms vms={[vm]} onClose={() => setMoving(null)} />}
      {moving === 'host' && <MoveToHost vms={[vm]} onClose={() => setMoving(null)} />}
      {moving === 'pool' && <MoveToPool vms={[vm]} onClose={() => setMoving(null)} />}
      {cloning && <CloneVm vm={vm} onClose={() => setCloning(false)} />}
      {remove.dialog}
    </>
  )
}
