import { ClipboardPaste, Monitor, MonitorOff, SquareTerminal, Wrench } from 'lucide-react'
import { type ReactNode, useRef, useState } from 'react'
import { flushSync } from 'react-dom'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { ActionButton } from '../../../actions/ActionMenu.tsx'
import { VM, VM_ACTIONS } from '../../../actions/vm-actions.ts'
import { useDenied } from '../../../api/can.ts'
import type { Tagged } from '../../../api/client.ts'
import { ConsoleLayout } from '../../../components/console/ConsoleFrame.tsx'
import { SerialConsole } from '../../../components/console/SerialConsole.tsx'
import { type GuestInput, TypeText } from '../../../components/console/TypeText.tsx'
import { VncConsole } from '../../../components/console/VncConsole.tsx'
import { Button } from '../../../ui/Button.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { FirstLogin } from '../cloud-init/FirstLogin.tsx'
import { clipboardOf, isOn } from '../vm-state.ts'
import { ConsoleTools } from './ConsoleTools.tsx'

/** Shows a console while the VM is on, and a way to start it otherwise. */
function WhenOn({ vm, whenOff, children }: { vm: Vm; whenOff?: ReactNode; children: ReactNode }) {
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
  if (isOn(vm)) return children
  return (
    <EmptyState
      icon={<MonitorOff />}
      title={`${vm.name} is off`}
      actions={
        <>
          <ActionButton catalog={VM_ACTIONS} action={VM.start} item={vm} variant="primary" />
          {whenOff}
        </>
      }
    >
      Its console appears here as soon as it is running.
    </EmptyState>
  )
}

/** Changes between the two consoles of a VM. */
export function ConsoleSwitch({ isSerial, onChange }: { isSerial: boolean; onChange: (part: string) => void }) {
  return (
    <Button
      icon={isSerial ? <Monitor /> : <SquareTerminal />}
      onClick={() => onChange(isSerial ? 'console' : 'serial')}
    >
      <span className="@max-[40rem]:sr-only">{isSerial ? 'Screen' : 'Serial'}</span>
    </Button>
  )
}

type Props = { vm: Tagged<Vm>; switchConsole?: ReactNode; inOwnWindow?: boolean }

/** The VM's screen. In a window of its own it does not offer another one. */
export function ConsoleTab({ vm, switchConsole, inOwnWindow = false }: Props) {
  const [showsTools, setShowsTools] = useState(inOwnWindow)
  const [input, setInput] = useState<GuestInput | null>(null)
  const field = useRef<HTMLTextAreaElement>(null)
  const clipboard = clipboardOf(vm)
  const enterText = () => {
    flushSync(() => setShowsTools(true))
    field.current?.focus()
  }
  const toggle = (
    <Button icon={<Wrench />} aria-expanded={showsTools} onClick={() => setShowsTools(!showsTools)}>
      <span className="@max-[40rem]:sr-only">Tools</span>
    </Button>
  )
  const tools = (
    <ConsoleTools vm={vm}>
      <TypeText input={input} clipboard={clipboard} field={field} />
    </ConsoleTools>
  )
  return (
    <ConsoleLayout panel={showsTools && tools}>
      <FirstLogin vmId={vm.id} />
      <WhenOn
        vm={vm}
        whenOff={
          <>
            {toggle}
            {switchConsole}
          </>
        }
      >
        <VncConsole
          vmId={vm.id}
          vmName={vm.name}
          canPopOut={!inOwnWindow}
          sharesClipboard={clipboard === 'shared'}
          isWindows={vm.config.guestType === 'windows'}
          onInput={setInput}
        >
          <IconButton label="Type text into the VM" icon={<ClipboardPaste />} onClick={enterText} />
          {toggle}
          {switchConsole}
        </VncConsole>
      </WhenOn>
    </ConsoleLayout>
  )
}

/** The VM's serial port. */
export function SerialTab({ vm, switchConsole }: Props) {
  return (
    <ConsoleLayout>
      <FirstLogin vmId={vm.id} />
      <WhenOn vm={vm} whenOff={switchConsole}>
        <SerialConsole vmId={vm.id} vmName={vm.name}>
          {switchConsole}
        </SerialConsole>
      </WhenOn>
    </ConsoleLayout>
  )
}
