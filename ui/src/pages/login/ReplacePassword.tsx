import { type FormEvent, useState } from 'react'
import { ApiFailure } from '../../api/errors.ts'
import { FormError } from '../../components/FormError.tsx'
import { Button } from '../../ui/Button.tsx'
import { NewPassword } from './NewPassword.tsx'
import { passwordProblem } from './password-rules.ts'

export const needsNewPassword = (error: unknown): boolean =>
  error instanceof ApiFailure && error.details?.newPasswordRequired === true

type Props = { error: unknown; busy: boolean; onSubmit: (password: string) => void; onBack: () => void }

/** For a user whose password an administrator has set. */
export function ReplacePassword({ error, busy, onSubmit, onBack }: Props) {
  const [password, setPassword] = useState('')
  const [repeated, setRepeated] = useState('')
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (passwordProblem(password, repeated, true) === null) onSubmit(password)
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      <NewPassword
        label="New password"
        password={password}
        repeated={repeated}
        onPassword={setPassword}
        onRepeated={setRepeated}
      />
      <FormError error={needsNewPassword(error) ? null : error} />
      <Button type="submit" variant="primary" size="lg" busy={busy}>
        Save and log in
      </Button>
      <Button variant="ghost" onClick={onBack}>
        Back
      </Button>
    </form>
  )
}
