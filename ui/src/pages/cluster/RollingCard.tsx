import { useQuery } from '@tanstack/react-query'
import { HardDriveDownload, RotateCcw } from 'lucide-react'
import { useState } from 'react'
import type { Cluster, RollingRestart } from '../../../../mgmt/api-types.ts'
import { useDenied } from '../../api/can.ts'
import { api } from '../../api/client.ts'
import { rollingRestart } from '../../api/rolling-queries.ts'
import { Ago } from '../../components/Ago.tsx'
import { useAction } from '../../components/useAction.ts'
import { Button } from '../../ui/Button.tsx'
import { Card } from '../../ui/Card.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { SimpleTable } from '../../ui/SimpleTable.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { RollingDialog } from './RollingDialog.tsx'
import { rollingTitle, stepBadge } from './rolling-labels.ts'

function Problem({ current }: { current: RollingRestart }) {
  const { status, error, hosts } = current
  if (status !== 'stopped') return null
  const name = hosts.find(({ id }) => id === error?.hostId)?.name ?? 'A host'
  return (
    <div className="px-4 pt-3">
      <Notice tone={error === null ? 'info' : 'bad'} title={error === null ? 'Stopped' : `Stopped at ${name}`}>
        {error?.message ?? 'The remaining hosts have not been restarted.'}
      </Notice>
    </div>
  )
}

function Current({ current }: { current: RollingRestart }) {
  const denied = useDenied('settings:write')
  const refresh = [['members'], ['tasks']]
  const stop = useAction({
    title: 'Stop after this host',
    run: () => api('POST', '/cluster/rolling-restart/actions/stop'),
    refresh,
  })
  const go = useAction({
    title: 'Continue',
    run: () => api('POST', '/cluster/rolling-restart/actions/continue'),
    refresh,
  })
  const discard = useAction({ title: 'Close', run: () => api('DELETE', '/cluster/rolling-restart'), refresh })
  const { status, hosts } = current
  return (
    <>
      <Problem current={current} />
      <SimpleTable
        label="Progress"
        head={['Host', 'Status', 'Since', 'Waiting for']}
        empty="All hosts have left the cluster."
        rows={hosts.map(host => ({
          key: host.id,
          cells: [
            <span key="name" className="font-medium">
              {host.name}
            </span>,
            <StateBadge key="state" {...stepBadge(host, current)} />,
            host.since === null ? '–' : <Ago key="since" at={host.since} />,
            <span key="waits" className="block max-w-100 whitespace-normal">
              {host.waitsFor ?? '–'}
            </span>,
          ],
        }))}
      />
      <div className="flex flex-wrap gap-2 border-t px-4 py-3">
        {status === 'running' && (
          <Button disabledReason={denied} busy={stop.isPending} onClick={() => stop.mutate()}>
            Stop after this host
          </Button>
        )}
        {status === 'stopping' && <span role="status">Stopping after the current host.</span>}
        {status === 'stopped' && (
          <Button variant="primary" disabledReason={denied} busy={go.isPending} onClick={() => go.mutate()}>
            Continue
          </Button>
        )}
        {(status === 'stopped' || status === 'succeeded') && (
          <Button disabledReason={denied} busy={discard.isPending} onClick={() => discard.mutate()}>
            {status === 'stopped' ? 'Do not continue' : 'Close'}
          </Button>
        )}
      </div>
    </>
  )
}

/** Rolling updates and restarts. */
export function RollingCard({ cluster }: { cluster: Cluster }) {
  const denied = useDenied('settings:write')
  const [asks, setAsks] = useState<'update' | 'restart'>()
  const current = useQuery(rollingRestart()).data?.current
  const reason = denied ?? cluster.readOnlyReason
  return (
    <Card title={current ? rollingTitle(current) : 'Rolling updates and restarts'} padded={false}>
      {current ? (
        <Current current={current} />
      ) : (
        <div className="flex flex-wrap items-center gap-2 px-4 py-3">
          <p className="mr-auto text-pretty text-ink-2">
            Update or restart one host at a time. The cluster and its storage stay available.
          </p>
          <Button icon={<HardDriveDownload />} disabledReason={reason} onClick={() => setAsks('update')}>
            Update all hosts
          </Button>
          <Button icon={<RotateCcw />} disabledReason={reason} onClick={() => setAsks('restart')}>
            Restart all hosts
          </Button>
        </div>
      )}
      {asks && <RollingDialog cluster={cluster} update={asks === 'update'} onClose={() => setAsks(undefined)} />}
    </Card>
  )
}
