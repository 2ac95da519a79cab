import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { Select } from '../../../ui/Select.tsx'
import { Switch } from '../../../ui/Switch.tsx'
import { CHANNEL_TYPES, type FieldsProps, UNCHANGED } from './channel-form.ts'
import { WebhookFields } from './WebhookFields.tsx'

const ENCRYPTIONS = [
  { value: 'starttls', label: 'STARTTLS (port 587)' },
  { value: 'tls', label: 'TLS (port 465)' },
  { value: 'none', label: 'None (port 25)' },
] as const

/** Where a channel of the selected type sends to. */
export function DestinationFields({ draft, channel, errors, change }: FieldsProps) {
  const {
    url,
    secret = draft.type === 'email' && { label: draft.usesOAuth ? 'Client secret' : 'Password', hint: '' },
  } = CHANNEL_TYPES[draft.type]
  const input = (field: 'url' | 'server' | 'user' | 'from' | 'to' | 'chat' | 'tenantId' | 'clientId') => (
    <Input value={draft[field]} onChange={event => change({ [field]: event.target.value })} />
  )
  const secretField = secret && (
    <Field label={secret.label} hint={channel?.state.hasSecret ? UNCHANGED : secret.hint} error={errors.secret}>
      <Input
        type="password"
        autoComplete="new-password"
        value={draft.secret}
        onChange={event => change({ secret: event.target.value })}
      />
    </Field>
  )
  if (url !== undefined)
    return (
      <>
        <Field
          label={url.label}
          hint={channel ? `Currently on ${channel.state.server}. ${UNCHANGED}` : url.hint}
          error={errors.url}
        >
          {input('url')}
        </Field>
        {secretField}
        {draft.type === 'telegram' && (
          <Field label="Chat ID" hint="Add the bot to the chat first." error={errors.chat}>
            {input('chat')}
          </Field>
        )}
        {draft.type === 'webhook' && <WebhookFields draft={draft} channel={channel} errors={errors} change={change} />}
      </>
    )
  const recipientError = Object.entries(errors).find(([path]) => path.startsWith('email.to'))?.[1]
  return (
    <div className="grid gap-4 sm:grid-cols-2">
      <Field label="SMTP server" hint="For another port, enter host:port." error={errors['email.server']}>
        {input('server')}
      </Field>
      <Field label="Encryption" error={errors['email.security']}>
        <Select value={draft.security} options={ENCRYPTIONS} onChange={security => change({ security })} />
      </Field>
      <div className="sm:col-span-2">
        <Switch
          label="Log in to Microsoft 365 with OAuth"
          hint="This is a preview."
          checked={draft.usesOAuth}
          onChange={usesOAuth => change({ usesOAuth, server: draft.server || (usesOAuth ? 'smtp.office365.com' : '') })}
        />
      </div>
      {draft.usesOAuth && (
        <>
          <Field label="Directory (tenant) ID" error={errors['email.oauth.tenantId']}>
            {input('tenantId')}
          </Field>
          <Field label="Application (client) ID" error={errors['email.oauth.clientId']}>
            {input('clientId')}
          </Field>
        </>
      )}
      <Field
        label="User name"
        hint={draft.usesOAuth ? 'The mailbox, if it differs from the sender.' : 'Only if the server requires a login.'}
        error={errors['email.user']}
      >
        {input('user')}
      </Field>
      {secretField}
      <Field label="Sender address" error={errors['email.from']}>
        {input('from')}
      </Field>
      <Field label="Recipients" hint="Separated by commas." error={recipientError}>
        {input('to')}
      </Field>
    </div>
  )
}
