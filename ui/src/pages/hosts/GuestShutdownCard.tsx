import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { GuestShutdown, Host } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { CopyAs } from '../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../components/FormError.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { wholeNumber } from '../vms/create/draft.ts'

function Form({ host, current }: { host: Host; current: Tagged<GuestShutdown> }) {
  const denied = useDenied('settings:write')
  const [text, setText] = useState(String(current.timeoutSeconds))
  // ETag of the displayed values, so that changes by others are not overwritten.
  const [etag, setEtag] = useState(current.etag)
  const timeoutSeconds = wholeNumber(text)
  const isValid = timeoutSeconds !== undefined && timeoutSeconds >= 10 && timeoutSeconds <= 600
  const save = useAction({
    title: 'Change the shutdown timeout',
    quiet: true,
    run: async (seconds: number) => {
      await api('PUT', '/hosts/{id}/guest-shutdown', {
        params: { id: host.id },
        body: { timeoutSeconds: seconds },
        ifMatch: etag,
      })
      return await getTagged('/hosts/{id}/guest-shutdown', { params: { id: host.id } })
    },
    done: 'Shutdown timeout saved',
    refresh: [['hosts']],
    onSuccess: fresh => setEtag(fresh.etag),
  })
  const reason = denied ?? (timeoutSeconds === current.timeoutSeconds ? 'No changes to save' : null)
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null && isValid) save.mutate(timeoutSeconds)
  }
  return (
    <form onSubmit={submit} className="flex max-w-xl flex-col gap-4 py-1">
      <Field
        label="Shutdown timeout"
        error={isValid ? undefined : 'Use whole seconds, from 10 to 600'}
        hint="Whenever the host powers off or reboots, its virtual machines have this long to shut down before they are stopped. Choose a time within the runtime of your UPS."
      >
        <Input inputMode="numeric" suffix="s" value={text} onChange={event => setText(event.target.value)} />
      </Field>
      <FormError error={save.error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" busy={save.isPending} disabledReason={reason}>
          Save
        </Button>
        <CopyAs reason={reason} />
      </div>
    </form>
  )
}

/** Time limit for shutting down VMs with their host. */
export function GuestShutdownCard({ host }: { host: Host }) {
  const query = useQuery(queries.guestShutdown(host.id))
  return (
    <Card title="Virtual machines at shutdown">
      <QueryState query={query} what="the shutdown timeout">
        {current => <Form host={host} current={current} />}
      </QueryState>
    </Card>
  )
}
