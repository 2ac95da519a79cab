import { type FormEvent, useId, useState } from 'react'
import { api } from '../../api/client.ts'
import type { User } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Modal } from '../../ui/Modal.tsx'
import { NewPassword } from '../login/NewPassword.tsx'
import { MIN_LENGTH } from '../login/password-rules.ts'

/** Sets a new password for a user who has forgotten it. */
export function ResetPassword({ user, onClose }: { user: User; onClose: () => void }) {
  const [newPassword, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const formId = useId()
  const reset = useAction({
    title: `Reset the password of ${user.name}`,
    quiet: true,
    run: () =>
      api('POST', '/users/{name}/actions/reset-password', { params: { name: user.name }, body: { newPassword } }),
    done: `${user.name} has a new password`,
    onSuccess: onClose,
  })
  const reason = newPassword.length >= MIN_LENGTH && newPassword === repeated ? null : 'Enter the password twice.'
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null) reset.mutate()
  }
  return (
    <Modal
      open
      size="sm"
      onClose={onClose}
      title={`Reset the password of ${user.name}`}
      description="All sessions of this user end."
      footer={
        <>
          <Button onClick={onClose}>Cancel</Button>
          <Button type="submit" form={formId} variant="primary" busy={reset.isPending} disabledReason={reason}>
            Reset the password
          </Button>
        </>
      }
    >
      <form id={formId} onSubmit={submit} className="flex flex-col gap-4">
        <NewPassword
          label="New password"
          password={newPassword}
          repeated={repeated}
          onPassword={setPassword}
          onRepeated={setRepeated}
        />
        <FormError error={reset.error} />
      </form>
    </Modal>
  )
}
