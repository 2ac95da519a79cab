import { useState } from 'react'
import { readSshKeys } from '../../../../../mgmt/src/model/guest/ssh-key.rules.ts'
import { useAction } from '../../../components/useAction.ts'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { SshKeysField } from '../cloud-init/SshKeysField.tsx'
import { GuestDialog, type GuestDialogProps } from './GuestDialog.tsx'
import { guestApi } from './guest-api.ts'

/** Sets a password at once, for users who cannot log in. */
export function SetPassword({ vm, onClose }: GuestDialogProps) {
  const [user, setUser] = useState(vm.config.cloudInit?.user ?? 'root')
  const [password, setPassword] = useState('')
  const set = useAction({
    title: 'Set the password',
    run: () => guestApi.setPassword(vm.id, user.trim(), password),
    done: `Password of ${user} set`,
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <GuestDialog
      vm={vm}
      onClose={onClose}
      title="Set a password"
      action="Set password"
      busy={set.isPending}
      error={set.error}
      reason={user.trim() === '' || password === '' ? 'Enter user and password' : null}
      onSubmit={() => set.mutate()}
    >
      <Field label="User" hint="Must exist in the guest.">
        <Input value={user} onChange={event => setUser(event.target.value)} />
      </Field>
      <Field label="New password">
        <Input
          type="password"
          autoComplete="new-password"
          value={password}
          onChange={event => setPassword(event.target.value)}
        />
      </Field>
    </GuestDialog>
  )
}

/** Adds keys for logging in. */
export function AddSshKeys({ vm, onClose }: GuestDialogProps) {
  const [user, setUser] = useState(vm.config.cloudInit?.user ?? 'root')
  const [text, setText] = useState('')
  const { keys, problem } = readSshKeys(text)
  const add = useAction({
    title: 'Add SSH keys',
    run: () => guestApi.addSshKeys(vm.id, user.trim(), keys),
    done: `SSH keys of ${user} added`,
    onSuccess: onClose,
    quiet: true,
  })
  return (
    <GuestDialog
      vm={vm}
      onClose={onClose}
      title="Add SSH keys"
      action="Add keys"
      busy={add.isPending}
      error={add.error}
      reason={problem !== undefined ? 'Correct the keys first' : keys.length === 0 ? 'Enter a key' : null}
      onSubmit={() => add.mutate()}
    >
      <Field label="User" hint="Must exist in the guest.">
        <Input value={user} onChange={event => setUser(event.target.value)} />
      </Field>
      <SshKeysField value={text} onChange={setText} error={problem} />
    </GuestDialog>
  )
}
