import { type FormEvent, useState } from 'react'
import type { Host } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { guardedChange } from '../../../api/guarded-change.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Field } from '../../../ui/Field.tsx'
import { Input } from '../../../ui/Input.tsx'
import { ConfirmWithin } from './ConfirmWithin.tsx'

/** Renames the host; the change has to be confirmed. */
export function HostNameCard({ host, busy }: { host: Host; busy: boolean }) {
  const denied = useDenied('settings:write')
  const [{ hostName, seen }, setDraft] = useState({ hostName: host.name, seen: host })
  const [seconds, setSeconds] = useState('120')
  const rename = useAction({
    title: `Rename ${host.name}`,
    run: () => {
      const body = { hostName, confirmWithinSeconds: Number(seconds) }
      const params = { id: host.id }
      return guardedChange({
        seen,
        wanted: { name: hostName },
        read: () => getTagged('/hosts/{id}', { params }),
        send: ifMatch => api('PATCH', '/hosts/{id}', { params, body, ifMatch }),
      })
    },
    refresh: [['hosts']],
    quiet: true,
  })
  const reason =
    denied ??
    (busy ? 'Confirm or revert the pending change first' : hostName === host.name ? 'No changes to save' : null)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null || reason === undefined) rename.mutate()
  }
  return (
    <Card title="Host name">
      <form onSubmit={submit} className="flex flex-col gap-4 py-1">
        <Field label="Name" error={fieldErrors(rename.error).hostName} hint="Lower-case letters, digits and hyphens.">
          <Input value={hostName} onChange={event => setDraft({ hostName: event.target.value, seen: host })} />
        </Field>
        <ConfirmWithin value={seconds} onChange={setSeconds} />
        <FormError error={rename.error} />
        <div className="flex flex-wrap gap-2">
          <Button type="submit" busy={rename.isPending} disabledReason={reason}>
            Apply name
          </Button>
          <CopyAs reason={reason} />
        </div>
      </form>
    </Card>
  )
}
