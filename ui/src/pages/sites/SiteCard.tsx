import { useQuery, useQueryClient } from '@tanstack/react-query'
import { Pencil, Trash2 } from 'lucide-react'
import { useState } from 'react'
import type { Site, SiteSummary } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { queries } from '../../api/queries.ts'
import { siteQueries, whyClosed } from '../../api/site-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { useAction } from '../../components/useAction.ts'
import { confirm } from '../../stores/confirm.ts'
import { Badge } from '../../ui/Badge.tsx'
import { buttonClass } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { IconButton } from '../../ui/IconButton.tsx'
import { Meter } from '../../ui/Meter.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { formatBytes, formatMiB, plural } from '../../util/units.ts'
import { atSite } from '../../util/visited-site.ts'
import { ContinuationOffer, Dependents } from './FormerSites.tsx'
import { SiteDialog } from './SiteDialog.tsx'

const STATUS = {
  connecting: { tone: 'info', label: 'Connecting', busy: true },
  connected: { tone: 'ok', label: 'Connected' },
  unreachable: { tone: 'bad', label: 'Not responding' },
  removed: { tone: 'warn', label: 'Removed there' },
} as const
const TONES = { critical: 'bad', warning: 'warn', info: 'info' } as const

const rightsIn = ({ role, replicas }: Site['config']['accepts']) =>
  [role, replicas && 'replicas', replicas?.failback && 'failback'].filter(Boolean).join(', ') || 'none'

function Summary({ summary, site }: { summary: SiteSummary; site?: string }) {
  const { hosts, onlineHosts, vms, runningVms, cpus, memoryMiB, assignedMemoryMiB, storageBytes, usedStorageBytes } =
    summary
  const { alerts, activeAlerts } = summary
  return (
    <>
      <p className="num text-ink-2">
        {onlineHosts} of {plural(hosts, 'host')} online · {runningVms} of {plural(vms, 'VM')} running ·{' '}
        {plural(cpus, 'CPU')}
      </p>
      <Meter
        label="Assigned memory"
        value={assignedMemoryMiB / (memoryMiB || 1)}
        detail={`${formatMiB(assignedMemoryMiB)} of ${formatMiB(memoryMiB)}`}
      />
      <Meter
        label="Storage"
        value={usedStorageBytes / (storageBytes || 1)}
        detail={`${formatBytes(usedStorageBytes)} of ${formatBytes(storageBytes)}`}
      />
      <div className="flex flex-col items-start gap-1">
        <a href={atSite(site, paths.alerts())} className="link">
          {activeAlerts === 0 ? 'No active alerts' : plural(activeAlerts, 'active alert')}
        </a>
        {[...new Map(alerts.map(({ title, severity }) => [title, severity]))].map(([title, severity]) => (
          <StateBadge key={title} tone={TONES[severity]} label={title} wrap />
        ))}
      </div>
    </>
  )
}

export function HomeCard() {
  const cluster = useQuery(queries.cluster()).data
  const summary = useQuery(siteQueries.ownSummary()).data
  const version = cluster?.members.find(({ id }) => id === cluster.hostId)?.version
  return (
    <Card title={cluster?.name ?? 'Home site'}>
      <div className="flex flex-col gap-3">
        <p className="flex items-center justify-between gap-3">
          <Badge>Home site</Badge>
          {version && <span className="truncate text-ink-2">Version {version}</span>}
        </p>
        {summary && <Summary summary={summary} />}
      </div>
    </Card>
  )
}

export function SiteCard({ site }: { site: Site }) {
  const { id, name, config, state } = site
  const [isEditing, setEditing] = useState(false)
  const denied = useDenied('settings:write')
  const closed = whyClosed(site)
  const client = useQueryClient()
  const remove = useAction({
    title: `Remove ${name}`,
    run: () => api('DELETE', '/sites/{id}', { params: { id }, ifMatch: '*' }),
    refresh: [['sites']],
  })
  const askToRemove = async () => {
    // Trust has to be withdrawn even if the list cannot be read.
    const items = (await client.fetchQuery(siteQueries.dependents(id)).catch(() => undefined))?.items
    const effect = items
      ? items.length > 0 && 'These stop working'
      : 'Replications and failovers between them stop working'
    const advice = effect ? ` ${effect} until you pair again, and continue as the former site. Nothing is deleted.` : ''
    const message = `Both sites lose their access to each other at once.${advice}`
    const details = items && items.length > 0 && <Dependents items={items} />
    if (await confirm({ title: `Remove the site ${name}?`, message, details, action: 'Remove' })) remove.mutate()
  }
  const actions = (
    <>
      {closed === null && (
        <a href={atSite(name, paths.dashboard())} aria-label={`Open ${name}`} className={buttonClass('default', 'sm')}>
          Open
        </a>
      )}
      <IconButton label={`Edit ${name}`} icon={<Pencil />} disabledReason={denied} onClick={() => setEditing(true)} />
      <IconButton
        label={`Remove ${name}`}
        icon={<Trash2 />}
        disabledReason={denied}
        busy={remove.isPending}
        onClick={askToRemove}
      />
    </>
  )
  return (
    <Card title={name} actions={actions}>
      <div className="flex flex-col gap-3">
        <p className="flex items-center justify-between gap-3">
          <StateBadge {...STATUS[state.status]} />
          {state.version && <span className="truncate text-ink-2">Version {state.version}</span>}
        </p>
        {state.problem && (
          <Notice tone="warn">
            {state.problem}{' '}
            {state.lastSeenAt && (
              <>
                Last contact: <Ago at={state.lastSeenAt} />.
              </>
            )}
          </Notice>
        )}
        <ContinuationOffer site={site} />
        {closed && !state.problem && <p className="text-ink-2">{closed}</p>}
        {state.summary && <Summary summary={state.summary} site={name} />}
        <p className="text-xs text-ink-3">
          {state.granted && <span className="block">Your site’s access there: {rightsIn(state.granted)}.</span>}Its
          access here: {rightsIn(config.accepts)}.
        </p>
      </div>
      {isEditing && <SiteDialog site={site} onClose={() => setEditing(false)} />}
    </Card>
  )
}
