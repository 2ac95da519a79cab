import { ChevronDown, Clock, FileDown, FileUp, KeyRound, LockKeyhole, Snowflake, Terminal } from 'lucide-react'
import { useState } from 'react'
import type { Vm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { AddSshKeys, SetPassword } from './GuestAccess.tsx'
import { ReadFile, WriteFile } from './GuestFiles.tsx'
import { guestApi } from './guest-api.ts'
import { RunCommand } from './RunCommand.tsx'

const DIALOGS = {
  run: { label: 'Run a command…', icon: <Terminal />, Dialog: RunCommand },
  upload: { label: 'Upload a file…', icon: <FileUp />, Dialog: WriteFile },
  download: { label: 'Download a file…', icon: <FileDown />, Dialog: ReadFile },
  password: { label: 'Set a password…', icon: <LockKeyhole />, Dialog: SetPassword },
  keys: { label: 'Add SSH keys…', icon: <KeyRound />, Dialog: AddSshKeys },
} as const
type Kind = keyof typeof DIALOGS
const KINDS = ['run', 'upload', 'download', 'password', 'keys'] as const satisfies readonly Kind[]

/** Actions of the guest agent, as root of the guest. */
export function GuestActions({ vm, hasAgent }: { vm: Vm; hasAgent: boolean }) {
  const [open, setOpen] = useState<Kind | null>(null)
  const denied = useDenied('vms:write')
  const setTime = useAction({
    title: 'Set the guest clock',
    run: () => guestApi.setTime(vm.id),
    done: 'Guest clock synchronised with the host',
    refresh: [['vms', 'guest', vm.id]],
  })
  const freeze = useAction({
    title: 'Freeze the file systems',
    run: () => guestApi.freeze(vm.id),
    done: 'File systems frozen for 30 seconds',
    refresh: [['vms', 'guest', vm.id]],
  })
  const askToFreeze = async () => {
    const message = 'Programs in the guest cannot write to its disks for 30 seconds.'
    if (await confirm({ title: `Freeze the file systems of ${vm.name}?`, message, action: 'Freeze' })) freeze.mutate()
  }
  const reason = denied ?? (hasAgent ? null : 'Needs the guest agent')
  const Dialog = open && DIALOGS[open].Dialog
  return (
    <>
      <Menu
        trigger={
          <Button>
            In the guest
            <ChevronDown aria-hidden />
          </Button>
        }
      >
        {KINDS.map(kind => (
          <MenuItem key={kind} icon={DIALOGS[kind].icon} disabledReason={reason} onSelect={() => setOpen(kind)}>
            {DIALOGS[kind].label}
          </MenuItem>
        ))}
        <MenuItem icon={<Clock />} disabledReason={reason} onSelect={() => setTime.mutate()}>
          Set the clock
        </MenuItem>
        <MenuItem icon={<Snowflake />} disabledReason={reason} onSelect={() => void askToFreeze()}>
          Freeze file systems for 30 s
        </MenuItem>
      </Menu>
      {Dialog && <Dialog vm={vm} onClose={() => setOpen(null)} />}
    </>
  )
}
