import { useState } from 'react'
import type { Firewall, Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { ConfirmWithin } from './ConfirmWithin.tsx'
import { errorOf, splitList } from './management-form.ts'

/** Management firewall; changes have to be confirmed. */
export function FirewallForm({ host, firewall, busy }: { host: Host; firewall: Tagged<Firewall>; busy: boolean }) {
  const denied = useDenied('settings:write')
  const [seconds, setSeconds] = useState('120')
  const form = useForm({
    resource: firewall,
    read: () => getTagged('/hosts/{id}/firewall', { params: { id: host.id } }),
    toDraft: ({ config }) => ({ sources: config.sources.join('\n') }),
    save: ({ sources }, { ifMatch }) =>
      api('PUT', '/hosts/{id}/firewall', {
        params: { id: host.id },
        body: { config: { sources: splitList(sources) }, confirmWithinSeconds: Number(seconds) },
        ifMatch,
      }),
    refresh: [['hosts']],
  })
  const reason = denied ?? (busy ? 'Confirm or revert the pending change first' : form.unchanged)
  return (
    <CardForm submit={form} action="Apply firewall" reason={reason}>
      {firewall.state.problem && (
        <Notice tone="warn" title="The firewall does not match its configuration">
          {firewall.state.problem}
        </Notice>
      )}
      <Field
        label="Allowed source networks"
        error={errorOf(form.errors, 'sources')}
        hint="One per line in CIDR notation, for example 192.0.2.0/24. Leave empty to allow all networks. Virtual machines are not affected."
      >
        <TextArea mono rows={3} placeholder="All networks" {...form.text('sources')} />
      </Field>
      <ConfirmWithin value={seconds} onChange={setSeconds} />
    </CardForm>
  )
}
