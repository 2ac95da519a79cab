import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import type { CloudInitDraft } from './draft.ts'
import { SshKeysField } from './SshKeysField.tsx'

export type AccessDraft = Pick<CloudInitDraft, 'user' | 'password' | 'sshKeys'>

type Props = {
  draft: AccessDraft
  onChange: (values: Partial<AccessDraft>) => void
  errors: { [Name in keyof AccessDraft]?: string | undefined }
  hints: { user: string; password: string }
}

/** Who may log in to a guest that cloud-init sets up. */
export function AccessFields({ draft, onChange, errors, hints }: Props) {
  return (
    <div className="@container">
      <div className="grid grid-cols-2 gap-3 *:last:col-span-2 @[40rem]:grid-cols-4">
        <Field label="User" error={errors.user} hint={hints.user}>
          <Input value={draft.user} onChange={event => onChange({ user: event.target.value })} />
        </Field>
        <Field label="Password" error={errors.password} hint={hints.password}>
          <Input
            type="password"
            autoComplete="new-password"
            value={draft.password}
            onChange={event => onChange({ password: event.target.value })}
          />
        </Field>
        <SshKeysField value={draft.sshKeys} onChange={sshKeys => onChange({ sshKeys })} error={errors.sshKeys} />
      </div>
    </div>
  )
}
