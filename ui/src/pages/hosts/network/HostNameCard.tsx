import { useState } from 'react'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { byId } from '../../../api/current.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { ConfirmWithin } from './ConfirmWithin.tsx'

/** Renames the host; the change has to be confirmed. */
export function HostNameCard({ host, busy }: { host: Host; busy: boolean }) {
  const denied = useDenied('settings:write')
  const [seconds, setSeconds] = useState('120')
  const form = useForm({
    resource: host,
    read: byId('/hosts/{id}'),
    toDraft: ({ name }) => ({ name }),
    save: ({ name }, { current, ifMatch }) =>
      api('PATCH', '/hosts/{id}', {
        params: { id: current.id },
        body: { hostName: name, confirmWithinSeconds: Number(seconds) },
        ifMatch,
      }),
    refresh: [['hosts']],
  })
  const reason = denied ?? (busy ? 'Confirm or revert the pending change first' : form.unchanged)
  return (
    <Card title="Host name">
      <CardForm submit={form} action="Apply name" reason={reason}>
        <Field label="Name" error={form.errors.hostName} hint="Lower-case letters, digits and hyphens.">
          <Input {...form.text('name')} />
        </Field>
        <ConfirmWithin value={seconds} onChange={setSeconds} />
      </CardForm>
    </Card>
  )
}
