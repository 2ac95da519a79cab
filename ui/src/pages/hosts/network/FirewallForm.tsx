import { type FormEvent, useState } from 'react'
import type { Firewall, Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Field } from '../../../ui/Field.tsx'
import { TextArea } from '../../../ui/Input.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { ConfirmWithin } from './ConfirmWithin.tsx'
import { errorOf, splitList } from './management-form.ts'

/** Management firewall; changes have to be confirmed. */
export function FirewallForm({ host, firewall, busy }: { host: Host; firewall: Tagged<Firewall>; busy: boolean }) {
  const denied = useDenied('settings:write')
  const current = firewall.config.sources
  const [text, setText] = useState(current.join('\n'))
  const [seconds, setSeconds] = useState('120')
  const sources = splitList(text)
  const attempt = useAction({
    title: 'Change the firewall',
    run: () =>
      api('PUT', '/hosts/{id}/firewall', {
        params: { id: host.id },
        body: { config: { sources }, confirmWithinSeconds: Number(seconds) },
        ifMatch: firewall.etag,
      }),
    refresh: [['hosts']],
    quiet: true,
  })
  const unchanged = sources.join(' ') === current.join(' ') ? 'No changes to save' : null
  const reason = denied ?? (busy ? 'Confirm or revert the pending change first' : unchanged)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null || reason === undefined) attempt.mutate()
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4 py-1">
      {firewall.state.problem && (
        <Notice tone="warn" title="The firewall does not match its configuration">
          {firewall.state.problem}
        </Notice>
      )}
      <Field
        label="Allowed source networks"
        error={errorOf(fieldErrors(attempt.error), 'sources')}
        hint="One per line in CIDR notation, for example 192.0.2.0/24. Leave empty to allow all networks. Virtual machines are not affected."
      >
        <TextArea
          mono
          rows={3}
          placeholder="All networks"
          value={text}
          onChange={event => setText(event.target.value)}
        />
      </Field>
      <ConfirmWithin value={seconds} onChange={setSeconds} />
      <FormError error={attempt.error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" busy={attempt.isPending} disabledReason={reason}>
          Apply firewall
        </Button>
        <CopyAs reason={reason} />
      </div>
    </form>
  )
}
