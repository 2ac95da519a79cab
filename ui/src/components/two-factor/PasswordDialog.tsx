import { type ReactNode, useState } from 'react'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { FormDialog } from '../FormDialog.tsx'
import { useAction } from '../useAction.ts'

type Props<Result> = {
  title: string
  description: string
  action: string
  run: (password: string) => Promise<Result>
  onSuccess: (result: Result) => void
  onClose: () => void
  children?: ReactNode
}

/** Asks for the password before users change how they log in. */
export function PasswordDialog<Result>({ run, onSuccess, children, ...dialog }: Props<Result>) {
  const [password, setPassword] = useState('')
  const submit = useAction({ title: dialog.title, quiet: true, run: () => run(password), onSuccess })
  return (
    <FormDialog size="sm" {...dialog} submit={submit}>
      {children}
      <Field label="Your password">
        <Input
          type="password"
          autoComplete="current-password"
          required
          value={password}
          onChange={event => setPassword(event.target.value)}
        />
      </Field>
    </FormDialog>
  )
}
