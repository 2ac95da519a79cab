import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { type PassphraseDraft, passphraseIssues } from './encryption.ts'

type Props = {
  label?: string
  value: string
  onChange: (value: string) => void
  hint?: string
  error?: string | undefined
}

export function PassphraseField({ label = 'Passphrase', value, onChange, hint, error }: Props) {
  return (
    <Field label={label} hint={hint} error={error} required>
      {/* Browsers would fill in the password of the user otherwise. */}
      <Input
        type="password"
        autoComplete="new-password"
        value={value}
        onChange={event => onChange(event.target.value)}
      />
    </Field>
  )
}

type NewProps = {
  label?: string
  draft: PassphraseDraft
  onChange: (draft: PassphraseDraft) => void
  showsIssues: boolean
}

/** A new passphrase, typed twice. */
export function NewPassphraseFields({ label = 'Passphrase', draft, onChange, showsIssues }: NewProps) {
  const issues = showsIssues ? passphraseIssues(draft) : undefined
  return (
    <>
      <PassphraseField
        label={label}
        hint="Keep it in a safe place. It is not stored, and the data cannot be recovered without it."
        error={issues?.passphrase}
        value={draft.passphrase}
        onChange={passphrase => onChange({ ...draft, passphrase })}
      />
      <PassphraseField
        label="Repeat the passphrase"
        error={issues?.again}
        value={draft.again}
        onChange={again => onChange({ ...draft, again })}
      />
    </>
  )
}
