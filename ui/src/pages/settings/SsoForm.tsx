import { type FormEvent, useState } from 'react'
import { fieldErrors } from '../../api/errors.ts'
import type { SsoSettings, SsoUpdate } from '../../api/types.ts'
import { FormError } from '../../components/FormError.tsx'
import { Button } from '../../ui/Button.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'
import { GroupRoles } from './GroupRoles.tsx'

const fieldsOf = ({ groups, hasClientSecret: _, ca, ...rest }: SsoSettings) => ({
  ...rest,
  ca: ca ?? '',
  clientSecret: '',
  rows: groups.map((each, id) => ({ ...each, id })),
})

function updateOf({ rows, ca, clientSecret, ...rest }: ReturnType<typeof fieldsOf>): SsoUpdate {
  return {
    ...rest,
    enabled: true,
    ca: ca.trim() === '' ? null : ca,
    clientSecret: clientSecret === '' ? null : clientSecret,
    groups: rows.filter(({ group }) => group.trim() !== '').map(({ group, role }) => ({ group, role })),
  }
}

type Props = {
  settings: SsoSettings
  save: (update: SsoUpdate) => void
  error: unknown
  busy: boolean
  denied: string | null
}

/** Settings of the provider. Saving them turns single sign-on on. */
export function SsoForm({ settings, save, error, busy, denied }: Props) {
  const [fields, setFields] = useState(() => fieldsOf(settings))
  const change = (values: Partial<typeof fields>) => setFields({ ...fields, ...values })
  const errors = fieldErrors(error)
  const groupsError = Object.entries(errors).find(([path]) => path.startsWith('groups'))?.[1]
  const submit = (event: FormEvent) => {
    event.preventDefault()
    save(updateOf(fields))
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      <Field label="Name" error={errors.name} hint="Shown on the login page, for example “Keycloak”.">
        <Input value={fields.name} onChange={event => change({ name: event.target.value })} />
      </Field>
      <Field label="Issuer" required error={errors.issuer} hint="The issuer URL of the OpenID Connect provider.">
        <Input
          type="url"
          placeholder="https://"
          value={fields.issuer}
          onChange={event => change({ issuer: event.target.value })}
        />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field label="Client ID" required error={errors.clientId}>
          <Input
            autoComplete="off"
            value={fields.clientId}
            onChange={event => change({ clientId: event.target.value })}
          />
        </Field>
        <Field
          label="Client secret"
          error={errors.clientSecret}
          hint={settings.hasClientSecret ? 'Stored. Leave empty to keep it.' : 'Leave empty for a public client.'}
        >
          <Input
            type="password"
            autoComplete="off"
            value={fields.clientSecret}
            onChange={event => change({ clientSecret: event.target.value })}
          />
        </Field>
        <Field label="Scopes" error={errors.scope}>
          <Input value={fields.scope} onChange={event => change({ scope: event.target.value })} />
        </Field>
        <Field label="Groups claim" error={errors.groupsClaim}>
          <Input value={fields.groupsClaim} onChange={event => change({ groupsClaim: event.target.value })} />
        </Field>
      </div>
      <Field
        label="CA certificate of the provider (PEM)"
        error={errors.ca}
        hint="For a private CA. Leave empty for public CAs."
      >
        <TextArea
          mono
          rows={3}
          spellCheck={false}
          value={fields.ca}
          onChange={event => change({ ca: event.target.value })}
        />
      </Field>
      <GroupRoles rows={fields.rows} otherwise={fields.otherwise} error={groupsError} onChange={change} />
      <FormError error={error} />
      <div>
        <Button type="submit" variant="primary" busy={busy} disabledReason={denied}>
          {settings.enabled ? 'Save the settings' : 'Save and turn on'}
        </Button>
      </div>
    </form>
  )
}
