import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import type { Change, Host, ManagementNetwork } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api, getTagged, type Tagged } from '../../../api/client.ts'
import { isOpenChange } from '../../../api/pending-change.ts'
import { queries } from '../../../api/queries.ts'
import { Link } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { CardForm } from '../../../forms/CardForm.tsx'
import { useForm } from '../../../forms/useForm.ts'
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
  const [seconds, setSeconds] = useState('120')
  const form = useForm({
    resource: network,
    read: () => getTagged('/hosts/{id}/management-network', { params: { id: host.id } }),
    toDraft: ({ config }) => draftOf(config),
    save: (draft, { ifMatch }) =>
      api('PUT', '/hosts/{id}/management-network', {
        params: { id: host.id },
        body: { config: configOf(draft), confirmWithinSeconds: Number(seconds) },
        ifMatch,
      }),
    refresh: [['hosts']],
  })
  const { draft, change } = form
  const reason = denied ?? (busy ? 'Confirm or revert the pending change first' : whyNotSubmit(draft, network.config))
  return (
    <CardForm submit={form} primary action="Apply network" reason={reason}>
      {network.state.problem && (
        <Notice tone="warn" title="The network does not match its configuration">
          {network.state.problem}
        </Notice>
      )}
      <ManagementForm host={host} draft={draft} onChange={change} errors={form.errors} />
      <Notice tone="info" title="You cannot lock yourself out">
        The change is pending until you confirm it. If you lose the connection, or the host restarts, it is reverted
        automatically.
      </Notice>
      <ConfirmWithin value={seconds} onChange={setSeconds} />
    </CardForm>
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
          {data => <Management host={host} network={data} busy={busy} />}
        </QueryState>
      </Card>
      <Card title="Management firewall">
        <QueryState query={firewall} what="the firewall">
          {data => <FirewallForm host={host} firewall={data} busy={busy} />}
        </QueryState>
      </Card>
      <HostNameCard host={host} busy={busy} />
    </div>
  )
}
