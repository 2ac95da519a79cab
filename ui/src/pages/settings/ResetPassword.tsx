import { useState } from 'react'
import type { User } from '../../../../mgmt/api-types.ts'
import { api } from '../../api/client.ts'
import { FormDialog } from '../../components/FormDialog.tsx'
import { useAction } from '../../components/useAction.ts'
import { NewPassword } from '../login/NewPassword.tsx'
import { MIN_LENGTH } from '../login/password-rules.ts'

/** Sets a new password for a user who has forgotten it. */
export function ResetPassword({ user, onClose }: { user: User; onClose: () => void }) {
  const [newPassword, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const reset = useAction({
    title: `Reset the password of ${user.name}`,
    quiet: true,
    run: () =>
      api('POST', '/users/{name}/actions/reset-password', { params: { name: user.name }, body: { newPassword } }),
    done: `${user.name} has a new password`,
    onSuccess: onClose,
  })
  const reason = newPassword.length >= MIN_LENGTH && newPassword === repeated ? null : 'Enter the password twice.'
  return (
    <FormDialog
      size="sm"
      onClose={onClose}
      title={`Reset the password of ${user.name}`}
      description="All sessions of this user end, and their personal API tokens are revoked."
      action="Reset the password"
      reason={reason}
      submit={reset}
    >
      <NewPassword
        label="New password"
        password={newPassword}
        repeated={repeated}
        onPassword={setPassword}
        onRepeated={setRepeated}
      />
    </FormDialog>
  )
}
