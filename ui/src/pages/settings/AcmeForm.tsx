import { type FormEvent, useState } from 'react'
import type { AcmeConfig, AcmeUpdate } from '../../../../mgmt/api-types.ts'
import { fieldErrors } from '../../api/errors.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../components/FormError.tsx'
import { Button } from '../../ui/Button.tsx'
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

type Props = {
  config: AcmeConfig
  save: (update: AcmeUpdate) => void
  error: unknown
  busy: boolean
  denied: string | null | undefined
}

/** ACME settings. Saving them does not order a certificate. */
export function AcmeForm({ config, save, error, busy, denied }: Props) {
  const [fields, setFields] = useState(() => fieldsOf(config))
  const change = (values: Partial<typeof fields>) => setFields({ ...fields, ...values })
  const errors = fieldErrors(error)
  const namesError = errors.names ?? Object.entries(errors).find(([path]) => path.startsWith('names.'))?.[1]
  const submit = (event: FormEvent) => {
    event.preventDefault()
    save(updateOf(fields))
    change({ hmacKey: '' })
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4">
      <Field label="Directory" required error={errors.directory} hint="The ACME directory URL of the CA.">
        <Input
          type="url"
          placeholder="https://"
          value={fields.directory}
          onChange={event => change({ directory: event.target.value })}
        />
      </Field>
      <Field
        label="Names"
        error={namesError}
        hint="Fully qualified domain names that resolve to this host, separated by spaces."
      >
        <Input value={fields.names} onChange={event => change({ names: event.target.value })} />
      </Field>
      <Field label="E-mail" error={errors.contact} hint="Contact address for the CA. Optional.">
        <Input type="email" value={fields.contact} onChange={event => change({ contact: event.target.value })} />
      </Field>
      <Field
        label="CA certificate of the ACME server (PEM)"
        error={errors.ca}
        hint="For a private CA: the certificate that signed the ACME server's certificate. Leave empty for public CAs."
      >
        <TextArea
          mono
          rows={3}
          spellCheck={false}
          value={fields.ca}
          onChange={event => change({ ca: event.target.value })}
        />
      </Field>
      <div className="grid gap-4 sm:grid-cols-2">
        <Field
          label="EAB key ID"
          error={errors['externalAccount.kid']}
          hint="Only if the CA requires external account binding (EAB)."
        >
          <Input value={fields.kid} onChange={event => change({ kid: event.target.value })} />
        </Field>
        <Field
          label="HMAC key"
          error={errors['externalAccount.hmacKey']}
          hint={config.externalAccount ? 'Stored. Leave empty to keep it.' : 'It is stored on this host only.'}
        >
          <Input
            type="password"
            autoComplete="off"
            value={fields.hmacKey}
            onChange={event => change({ hmacKey: event.target.value })}
          />
        </Field>
      </div>
      <div>
        <Checkbox
          label="I agree to the terms of service of this CA"
          checked={fields.termsAgreed}
          onChange={termsAgreed => change({ termsAgreed })}
        />
        {errors.termsAgreed && <p className="text-xs text-bad">{errors.termsAgreed}</p>}
      </div>
      <FormError error={error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" busy={busy} disabledReason={denied}>
          {config.enabled ? 'Save the settings' : 'Save and turn on'}
        </Button>
        <CopyAs reason={denied} requests={() => save(updateOf(fields))} />
      </div>
    </form>
  )
}
