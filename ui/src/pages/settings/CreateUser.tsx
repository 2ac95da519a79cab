import { useState } from 'react'
import type { Role } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { fieldErrors, toFailure } from '../../api/errors.ts'
import { users } from '../../api/user-queries.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { RadioCards } from '../../ui/RadioCards.tsx'
import { NewPassword } from '../login/NewPassword.tsx'
import { MIN_LENGTH } from '../login/password-rules.ts'
import { ROLES } from './roles.ts'

export function CreateUser({ onClose }: { onClose: () => void }) {
  const [name, setName] = useState('')
  const [fullName, setFullName] = useState('')
  const [role, setRole] = useState<Role>('none')
  const [password, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const create = useAction({
    title: 'Create user',
    quiet: true,
    run: () => api('POST', '/users', { body: { name, fullName, role, password } }),
    done: user => `${user.name} can log in now`,
    refresh: [users().queryKey],
    onSuccess: onClose,
  })
  const errors = fieldErrors(create.error)
  const isTaken = create.error !== null && toFailure(create.error).code === 'name_taken'
  const hasPassword = password.length >= MIN_LENGTH && password === repeated
  const reason = name.trim() === '' ? 'Enter a user name first.' : hasPassword ? null : 'Enter the password twice.'
  return (
    <FormDialog
      onClose={onClose}
      title="Create user"
      description="Give the user this password; they can change it after logging in."
      action="Create"
      reason={reason}
      submit={{ ...create, error: isTaken ? null : create.error }}
    >
      <Field label="User name" error={isTaken ? toFailure(create.error).message : errors.name}>
        <Input
          maxLength={64}
          autoCapitalize="none"
          autoComplete="off"
          value={name}
          onChange={event => setName(event.target.value)}
        />
      </Field>
      <Field label="Full name" hint="Optional." error={errors.fullName}>
        <Input
          maxLength={128}
          autoComplete="off"
          value={fullName}
          onChange={event => setFullName(event.target.value)}
        />
      </Field>
      <RadioCards label="Role" cards={ROLES} value={role} onChange={setRole} columns={1} />
      <NewPassword
        label="Password"
        password={password}
        repeated={repeated}
        onPassword={setPassword}
        onRepeated={setRepeated}
      />
    </FormDialog>
  )
}
