import { useQuery } from '@tanstack/react-query'
import { type FormEvent, useState } from 'react'
import type { Change, Host, ManagementNetwork } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, type Tagged } from '../../../api/client.ts'
import { fieldErrors } from '../../../api/errors.ts'
import { isOpenChange } from '../../../api/pending-change.ts'
import { queries } from '../../../api/queries.ts'
import { CopyAs } from '../../../components/copy-as/CopyAs.tsx'
import { FormError } from '../../../components/FormError.tsx'
import { Link } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { paths } from '../../../util/paths.ts'
import { formatDateTime } from '../../../util/time.ts'
import { ConfirmWithin } from './ConfirmWithin.tsx'
import { FirewallForm } from './FirewallForm.tsx'
import { HostNameCard } from './HostNameCard.tsx'
import { ManagementForm } from './ManagementForm.tsx'
import { configOf, draftOf, whyNotSubmit } from './management-form.ts'

export function LastChange({ change }: { change: Change }) {
  if (change.status !== 'reverted') return null
  return (
    <Notice tone="info" title={`${change.title}: reverted`}>
      {change.reason ? `Reverted because ${change.reason}` : 'Reverted'}
      {change.endedAt && `, ${formatDateTime(change.endedAt)}`}.
    </Notice>
  )
}

function Management({ host, network, busy }: { host: Host; network: Tagged<ManagementNetwork>; busy: boolean }) {
  const denied = useDenied('settings:write')
  const [draft, setDraft] = useState(draftOf(network.config))
  const [seconds, setSeconds] = useState('120')
  const attempt = useAction({
    title: 'Change the management network',
    run: () =>
      api('PUT', '/hosts/{id}/management-network', {
        params: { id: host.id },
        body: { config: configOf(draft), confirmWithinSeconds: Number(seconds) },
        ifMatch: network.etag,
      }),
    refresh: [['hosts']],
    quiet: true,
  })
  const reason = denied ?? (busy ? 'Confirm or revert the pending change first' : whyNotSubmit(draft, network.config))
  const submit = (event: FormEvent) => {
    event.preventDefault()
    if (reason === null || reason === undefined) attempt.mutate()
  }
  return (
    <form onSubmit={submit} className="flex flex-col gap-4 py-1">
      {network.state.problem && (
        <Notice tone="warn" title="The network does not match its configuration">
          {network.state.problem}
        </Notice>
      )}
      <ManagementForm
        host={host}
        draft={draft}
        onChange={values => setDraft({ ...draft, ...values })}
        errors={fieldErrors(attempt.error)}
      />
      <Notice tone="info" title="You cannot lock yourself out">
        The change is pending until you confirm it. If you lose the connection, or the host restarts, it is reverted
        automatically.
      </Notice>
      <ConfirmWithin value={seconds} onChange={setSeconds} />
      <FormError error={attempt.error} />
      <div className="flex flex-wrap gap-2">
        <Button type="submit" variant="primary" busy={attempt.isPending} disabledReason={reason}>
          Apply network
        </Button>
        <CopyAs reason={reason} />
      </div>
    </form>
  )
}

/** Host name, management network and firewall; all changes must be confirmed. */
export function NetworkTab({ host }: { host: Host }) {
  const network = useQuery(queries.managementNetwork(host.id))
  const firewall = useQuery(queries.firewall(host.id))
  const changes = useQuery(queries.changes()).data?.filter(({ hostId }) => hostId === host.id) ?? []
  const busy = changes.some(isOpenChange)
  return (
    <div className="flex max-w-180 flex-col gap-4 px-5 py-4">
      {changes.map(change => (
        <LastChange key={change.id} change={change} />
      ))}
      <p className="text-ink-2">
        For further uplinks, and for storage and migration networks, see{' '}
        <Link href={paths.hostNetworks(host.id)} className="underline">
          Host networks
        </Link>
        .
      </p>
      <Card title="Management network">
        <QueryState query={network} what="the management network">
          {/* A change made elsewhere resets the form. */}
          {data => <Management key={data.etag} host={host} network={data} busy={busy} />}
        </QueryState>
      </Card>
      <Card title="Management firewall">
        <QueryState query={firewall} what="the firewall">
          {data => <FirewallForm key={data.etag} host={host} firewall={data} busy={busy} />}
        </QueryState>
      </Card>
      <HostNameCard key={host.name} host={host} busy={busy} />
    </div>
  )
}
