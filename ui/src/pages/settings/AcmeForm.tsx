import type { Acme, AcmeConfig, AcmeUpdate } from '../../../../mgmt/api-types.ts'
import { api, getTagged } from '../../api/client.ts'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Checkbox } from '../../ui/Checkbox.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input, TextArea } from '../../ui/Input.tsx'

/** Form values of a config. */
function fieldsOf({ directory, contact, names, termsAgreed, ca, externalAccount }: AcmeConfig) {
  return {
    directory,
    contact: contact ?? '',
    names: names.join(' '),
    termsAgreed,
    ca: ca ?? '',
    kid: externalAccount?.kid ?? '',
    hmacKey: '',
  }
}

function updateOf(fields: ReturnType<typeof fieldsOf>): AcmeUpdate {
  const [contact, kid, hmacKey] = [fields.contact.trim(), fields.kid.trim(), fields.hmacKey.trim()]
  return {
    enabled: true,
    directory: fields.directory.trim(),
    contact: contact === '' ? null : contact,
    names: fields.names
      .toLowerCase()
      .split(/[\s,]+/)
      .filter(Boolean),
    termsAgreed: fields.termsAgreed,
    ca: fields.ca.trim() === '' ? null : fields.ca,
    externalAccount: kid === '' ? null : { kid, hmacKey: hmacKey === '' ? null : hmacKey },
  }
}

/** ACME settings. Saving them does not order a certificate. */
export function AcmeForm({ acme, denied }: { acme: Acme; denied: string | null }) {
  const { config } = acme
  const form = useForm({
    resource: acme,
    read: () => getTagged('/certificate/acme'),
    toDraft: ({ config }) => fieldsOf(config),
    save: (fields, { ifMatch }) => api('PUT', '/certificate/acme', { body: updateOf(fields), ifMatch }),
    done: 'Settings saved. Request a certificate next',
    refresh: [['settings', 'one', 'certificate']],
  })
  const { errors } = form
  const namesError = errors.names ?? Object.entries(errors).find(([path]) => path.startsWith('names.'))?.[1]
  return (
    <CardForm submit={form} action={config.enabled ? 'Save the settings' : 'Save and turn on'} reason={denied}>
      <Field label="Directory" required error={errors.directory} hint="The ACME directory URL of the CA.">
        <Input type="url" placeholder="https://" {...form.text('directory')} />
      </Field>
      <Field
        label="Names"
        error={namesError}
        hint="Fully qualified domain names that resolve to this host, separated by spaces."
      >
        <Input {...form.text('names')} />
      </Field>
      <Field label="E-mail" error={errors.contact} hint="Contact address for the CA. Optional.">
        <Input type="email" {...form.text('contact')} />
      </Field>
      <Field
        label="CA certificate of the ACME server (PEM)"
        error={errors.ca}
        hint="For a private CA: the certificate that signed the ACME server's certificate. Leave empty for public CAs."
      >
        <TextArea mono rows={3} spellCheck={false} {...form.text('ca')} />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field
          label="EAB key ID"
          error={errors['externalAccount.kid']}
          hint="Only if the CA requires external account binding (EAB)."
        >
          <Input {...form.text('kid')} />
        </Field>
        <Field
          label="HMAC key"
          error={errors['externalAccount.hmacKey']}
          hint={config.externalAccount ? 'Stored. Leave empty to keep it.' : 'It is stored on this host only.'}
        >
          <Input type="password" autoComplete="off" {...form.text('hmacKey')} />
        </Field>
      </div>
      <div>
        <Checkbox label="I agree to the terms of service of this CA" {...form.toggle('termsAgreed')} />
        {errors.termsAgreed && <p className="text-xs text-bad">{errors.termsAgreed}</p>}
      </div>
    </CardForm>
  )
}
