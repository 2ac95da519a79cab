import { MonitorOff } from 'lucide-react'
import type { ReactNode } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { ActionButton } from '../../../actions/ActionMenu.tsx'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { useDenied } from '../../../api/can.ts'
import { SerialConsole } from '../../../components/console/SerialConsole.tsx'
import { VncConsole } from '../../../components/console/VncConsole.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { clipboardOf, isOn } from '../vm-state.ts'

/** Shows a console while the VM is on, and a way to start it otherwise. */
function WhenOn({ vm, children }: { vm: Vm; children: ReactNode }) {
  const denied = useDenied('vms:console')
  if (denied)
    return (
      <EmptyState icon={<MonitorOff />} title="No access to consoles">
        {denied}
      </EmptyState>
    )
  if (vm.state.power === 'unknown')
    return (
      <EmptyState icon={<MonitorOff />} title={`The status of ${vm.name} is unknown`}>
        Its console is available again when {vm.state.hostName} responds.
      </EmptyState>
    )
  if (isOn(vm)) return <div className="flex h-full min-h-100 flex-col">{children}</div>
  return (
    <EmptyState
      icon={<MonitorOff />}
      title={`${vm.name} is off`}
      actions={<ActionButton catalog={VM_ACTIONS} action={VM.start} item={vm} variant="primary" />}
    >
      Its console appears here as soon as it is running.
    </EmptyState>
  )
}

/** The VM's screen. In a window of its own it does not offer another one. */
export function ConsoleTab({ vm, inOwnWindow = false }: { vm: Vm; inOwnWindow?: boolean }) {
  return (
    <WhenOn vm={vm}>
      <VncConsole vmId={vm.id} vmName={vm.name} canPopOut={!inOwnWindow} clipboard={clipboardOf(vm)} />
    </WhenOn>
  )
}

/** The VM's serial port. */
export function SerialTab({ vm }: { vm: Vm }) {
  return (
    <WhenOn vm={vm}>
      <SerialConsole vmId={vm.id} vmName={vm.name} />
    </WhenOn>
  )
}
