import { useQuery } from '@tanstack/react-query'
import type { SsoSettings } from '../../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../../api/client.ts'
import { singleSignOn } from '../../../api/user-queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { ProviderCard, type ProviderForm } from './ProviderCard.tsx'
import { ReturnAddresses } from './ReturnAddresses.tsx'

const fieldsOf = ({ hasClientSecret: _, ca, ...rest }: SsoSettings) => ({ ...rest, ca: ca ?? '', clientSecret: '' })
type Fields = ReturnType<typeof fieldsOf>

const put = ({ ca, clientSecret, ...rest }: Fields, ifMatch: string) =>
  api('PUT', '/settings/single-sign-on', {
    body: { ...rest, ca: ca.trim() === '' ? null : ca, clientSecret: clientSecret || null },
    ifMatch,
  })

function SsoFields({ fields, change, errors, settings }: ProviderForm<Fields> & { settings: SsoSettings }) {
  return (
    <>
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
    </>
  )
}

/** Lets users log in with an OpenID Connect provider, in addition to local passwords. */
export function SsoTab() {
  const query = useQuery(singleSignOn())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <ReturnAddresses title="Redirect URIs" noun="redirect URI" path="/login" />
      <QueryState query={query} what="the single sign-on settings">
        {settings => (
          <ProviderCard
            title="OpenID Connect provider"
            noun="single sign-on"
            path="single-sign-on"
            stored={settings}
            read={() => getTagged('/settings/single-sign-on')}
            fieldsOf={fieldsOf}
            put={put}
          >
            {form => <SsoFields {...form} settings={settings} />}
          </ProviderCard>
        )}
      </QueryState>
    </div>
  )
}
