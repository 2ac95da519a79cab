import { useState } from 'react'
import type { Certificate } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { fieldErrors } from '../../api/errors.ts'
import { useAction } from '../../components/useAction.ts'
import { CardForm } from '../../forms/CardForm.tsx'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { TextArea } from '../../ui/Input.tsx'
import { ConfirmWithin } from '../hosts/network/ConfirmWithin.tsx'

/** Uploads a certificate, which has to be confirmed. */
export function ReplaceCertificate({ current }: { current: Certificate }) {
  const denied = useDenied('settings:write')
  const [certificate, setCertificate] = useState('')
  const [key, setKey] = useState('')
  const [seconds, setSeconds] = useState('120')
  const replace = useAction({
    title: 'Replace the certificate',
    run: () =>
      api('PUT', '/certificate', {
        body: { certificate, key, confirmWithinSeconds: Number(seconds) },
        ifMatch: `"${current.fingerprint256}"`,
      }),
    refresh: [['hosts'], ['settings', 'one', 'certificate']],
    onSuccess: () => {
      setCertificate('')
      setKey('')
    },
    quiet: true,
  })
  const errors = fieldErrors(replace.error)
  const missing = certificate === '' || key === '' ? 'Paste the certificate and its private key' : null
  const reason = denied ?? missing
  return (
    <Card title="Upload a certificate">
      <CardForm submit={replace} action="Apply certificate" reason={reason}>
        <Field
          label="Certificate chain (PEM)"
          error={errors.certificate}
          hint="The host's certificate and those of its CA, in any order."
        >
          <TextArea
            mono
            rows={5}
            spellCheck={false}
            value={certificate}
            onChange={event => setCertificate(event.target.value)}
          />
        </Field>
        <Field
          label="Private key (PEM)"
          error={errors.key}
          hint="Without a passphrase. It is stored on this host only."
        >
          <TextArea
            mono
            rows={4}
            spellCheck={false}
            autoComplete="off"
            value={key}
            onChange={event => setKey(event.target.value)}
          />
        </Field>
        <ConfirmWithin value={seconds} onChange={setSeconds} />
      </CardForm>
    </Card>
  )
}
