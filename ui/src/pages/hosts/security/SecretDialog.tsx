import { useState } from 'react'
import { FormDialog } from '../../../components/FormDialog.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'

/** Asks for a passphrase or recovery key; `optional` explains what happens without one. */
export function SecretDialog(props: {
  title: string
  description: string
  action: string
  optional?: string | undefined
  pending: boolean
  error: unknown
  onClose: () => void
  onSubmit: (secret: string | null) => void
}) {
  const [secret, setSecret] = useState('')
  const reason = secret === '' && props.optional === undefined ? 'Enter the passphrase or the recovery key' : null
  return (
    <FormDialog
      locked={props.pending}
      size="sm"
      onClose={props.onClose}
      title={props.title}
      description={props.description}
      action={props.action}
      reason={reason}
      submit={{ isPending: props.pending, error: props.error }}
      onSubmit={() => props.onSubmit(secret === '' ? null : secret.trim())}
    >
      <Field label="Passphrase or recovery key" hint={props.optional}>
        <Input mono type="password" value={secret} onChange={event => setSecret(event.target.value)} />
      </Field>
    </FormDialog>
  )
}
