import { useQuery } from '@tanstack/react-query'
import type { SamlSettings } from '../../../../../mgmt/api-types.ts'
import { decodeText } from '../../../../../mgmt/src/core/lib/decode-text.ts'
import { api, getTagged } from '../../../api/client.ts'
import { samlSettings } from '../../../api/user-queries.ts'
import { QueryState } from '../../../components/QueryState.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input, TextArea } from '../../../ui/Input.tsx'
import { ProviderCard, type ProviderForm } from './ProviderCard.tsx'
import { ReturnAddresses } from './ReturnAddresses.tsx'
import { SamlCertificates } from './SamlCertificates.tsx'

const fieldsOf = ({ issuer: _, metadataUrl = '', metadataCa = '', ...fields }: SamlSettings) => ({
  ...fields,
  metadataUrl,
  metadataCa,
})
type Fields = ReturnType<typeof fieldsOf>

const put = (body: Fields, ifMatch: string) => api('PUT', '/settings/saml', { body, ifMatch })

function SamlFields({ fields, change, errors }: ProviderForm<Fields>) {
  return (
    <>
      <Field label="Name" error={errors.name} hint="Shown on the login page, for example “Entra ID”.">
        <Input value={fields.name} onChange={event => change({ name: event.target.value })} />
      </Field>
      <Field
        label="Entity ID"
        error={errors.entityId}
        hint="Identifies this installation. Enter the same value at the provider."
      >
        <Input value={fields.entityId} onChange={event => change({ entityId: event.target.value })} />
      </Field>
      <Field
        label="Metadata URL"
        error={errors.metadataUrl}
        hint="Recommended: the hosts then learn of new certificates automatically. Without it, load the metadata below."
      >
        <Input
          placeholder="https://login.example.com/saml/metadata"
          value={fields.metadataUrl}
          onChange={event => change({ metadataUrl: event.target.value })}
        />
      </Field>
      {fields.metadataUrl.trim() === '' ? (
        <>
          <Field label="Metadata of the provider (XML)" error={errors.metadata} required>
            <TextArea
              mono
              rows={5}
              spellCheck={false}
              value={fields.metadata}
              onChange={event => change({ metadata: event.target.value })}
            />
          </Field>
          <input
            type="file"
            accept=".xml"
            aria-label="Load the metadata from a file"
            className="text-ink-2 file:mr-2 file:rounded file:border file:px-2 file:py-1"
            onChange={event =>
              void event.target.files?.[0]
                ?.arrayBuffer()
                .then(content => change({ metadata: decodeText(new Uint8Array(content)) }))
            }
          />
        </>
      ) : (
        <Field
          label="CA certificate of the metadata URL (PEM)"
          error={errors.metadataCa}
          hint="For a private CA. Leave empty for public CAs."
        >
          <TextArea
            mono
            rows={3}
            spellCheck={false}
            value={fields.metadataCa}
            onChange={event => change({ metadataCa: event.target.value })}
          />
        </Field>
      )}
      <Field label="Groups attribute" error={errors.groupsAttribute}>
        <Input value={fields.groupsAttribute} onChange={event => change({ groupsAttribute: event.target.value })} />
      </Field>
    </>
  )
}

/** Lets users log in with a SAML 2.0 provider. */
export function SamlTab() {
  const query = useQuery(samlSettings())
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      <ReturnAddresses title="Assertion consumer service URLs" noun="URL" path="/api/v1/session/saml/acs" />
      <QueryState query={query} what="the SAML settings">
        {settings => (
          <ProviderCard
            title="SAML provider"
            noun="SAML"
            path="saml"
            stored={settings}
            read={() => getTagged('/settings/saml')}
            fieldsOf={fieldsOf}
            put={put}
          >
            {form => <SamlFields {...form} />}
          </ProviderCard>
        )}
      </QueryState>
      {query.data?.enabled && <SamlCertificates />}
    </div>
  )
}
