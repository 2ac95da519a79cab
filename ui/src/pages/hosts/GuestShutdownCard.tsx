import { useQuery } from '@tanstack/react-query'
import type { GuestShutdown, Host } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api, getTagged, type Tagged } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { CardForm } from '../../forms/CardForm.tsx'
import { useForm } from '../../forms/useForm.ts'
import { Card } from '../../ui/Card.tsx'
import { Field } from '../../ui/Field.tsx'
import { Input } from '../../ui/Input.tsx'
import { wholeNumber } from '../vms/create/draft.ts'

function Form({ host, current }: { host: Host; current: Tagged<GuestShutdown> }) {
  const denied = useDenied('settings:write')
  const form = useForm({
    resource: current,
    read: () => getTagged('/hosts/{id}/guest-shutdown', { params: { id: host.id } }),
    toDraft: ({ timeoutSeconds }) => ({ timeout: String(timeoutSeconds) }),
    save: ({ timeout }, { ifMatch }) =>
      api('PUT', '/hosts/{id}/guest-shutdown', {
        params: { id: host.id },
        body: { timeoutSeconds: wholeNumber(timeout) ?? 0 },
        ifMatch,
      }),
    done: 'Shutdown timeout saved',
    refresh: [['hosts']],
  })
  const timeoutSeconds = wholeNumber(form.draft.timeout)
  const isValid = timeoutSeconds !== undefined && timeoutSeconds >= 10 && timeoutSeconds <= 600
  const reason = denied ?? form.unchanged ?? (isValid ? null : 'Correct the timeout first')
  return (
    <CardForm submit={form} reason={reason} className="max-w-xl">
      <Field
        label="Shutdown timeout"
        error={isValid ? undefined : 'Use whole seconds, from 10 to 600'}
        hint="For maintenance, a reboot or a power-off, each VM has this long for every 32 GiB of its memory. In a power outage, all VMs together have this long, and are then stopped: stay within the runtime of your UPS."
      >
        <Input inputMode="numeric" suffix="s" {...form.text('timeout')} />
      </Field>
    </CardForm>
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
