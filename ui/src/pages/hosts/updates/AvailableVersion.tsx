import { useQuery } from '@tanstack/react-query'
import { HardDriveDownload, RefreshCw } from 'lucide-react'
import { useState } from 'react'
import type { AvailableUpdate, Cluster, TaskAccepted, UpdateFeed } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { queries } from '../../../api/queries.ts'
import { rollingRestart } from '../../../api/rolling-queries.ts'
import { UPDATE_FEED_KEY, updateFeed } from '../../../api/update-feed-queries.ts'
import { Ago } from '../../../components/Ago.tsx'
import { ButtonLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { useAction } from '../../../components/useAction.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { Notice } from '../../../ui/Notice.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { RollingDialog } from '../../cluster/RollingDialog.tsx'
import { Progress } from './NewUpdate.tsx'

type OfferProps = { cluster: Cluster; available: AvailableUpdate; onStarted(taskId: string): void }

function UpdateCluster({ cluster, available, onStarted }: OfferProps) {
  const denied = useDenied('settings:write')
  const [asks, setAsks] = useState(false)
  const status = useQuery(rollingRestart()).data?.current?.status
  const busy = status === 'running' || status === 'stopping' ? 'A rolling update or restart is in progress' : null
  const reason = denied ?? cluster.readOnlyReason ?? busy
  return (
    <>
      <Button variant="primary" icon={<HardDriveDownload />} disabledReason={reason} onClick={() => setAsks(true)}>
        Download and update
      </Button>
      {asks && (
        <RollingDialog
          cluster={cluster}
          update={false}
          fromFeed={{ version: available.version, onStarted }}
          onClose={() => setAsks(false)}
        />
      )}
    </>
  )
}

function UpdateHost({ cluster, available: { version }, onStarted }: OfferProps) {
  const denied = useDenied('settings:write')
  const isInstalled = useQuery(queries.update(cluster.hostId)).data?.next === version
  const install = useAction<void, TaskAccepted>({
    title: `Install version ${version}`,
    run: () => api('POST', '/cluster/update-feed/actions/install', { body: { version } }),
    refresh: [['tasks']],
    onSuccess: task => onStarted(task.taskId),
  })
  return (
    <Button
      variant="primary"
      icon={<HardDriveDownload />}
      busy={install.isPending}
      disabledReason={denied ?? (isInstalled ? 'It is installed. Restart the host to run it' : null)}
      onClick={() => install.mutate()}
    >
      Download and install
    </Button>
  )
}

function Offer({ version, releasedAt, sizeBytes, summary, hasSecurityFixes }: AvailableUpdate) {
  return (
    <Notice
      tone={hasSecurityFixes ? 'warn' : 'info'}
      title={
        hasSecurityFixes ? `A security update is available: version ${version}` : `Version ${version} is available`
      }
    >
      <p>{summary}</p>
      Released <Ago at={releasedAt} />, {formatBytes(sizeBytes)}.
    </Notice>
  )
}

function Followed({ feed: { available, problem, status, checkedAt } }: { feed: UpdateFeed }) {
  const denied = useDenied('settings:write')
  const cluster = useQuery(queries.cluster()).data
  const [taskId, setTaskId] = useState<string>()
  const check = useAction({
    title: 'Check for new versions',
    run: () => api('POST', '/cluster/update-feed/actions/check'),
    refresh: [UPDATE_FEED_KEY],
  })
  const Update = cluster !== undefined && cluster.members.length > 1 ? UpdateCluster : UpdateHost
  return (
    <div className="flex flex-col gap-3">
      {problem && (
        <Notice tone="warn" title="New versions may be missing">
          {problem}
        </Notice>
      )}
      {available && <Offer {...available} />}
      {available === null && status === 'current' && <p>No newer version is available.</p>}
      <div className="flex flex-wrap items-center gap-2">
        {available && cluster && <Update cluster={cluster} available={available} onStarted={setTaskId} />}
        <Button icon={<RefreshCw />} busy={check.isPending} disabledReason={denied} onClick={() => check.mutate()}>
          Check now
        </Button>
        <span className="text-xs text-ink-3">
          {checkedAt === null ? (
            'Checking…'
          ) : (
            <>
              Last checked <Ago at={checkedAt} />
            </>
          )}
        </span>
      </div>
      {taskId && <Progress taskId={taskId} label="Downloading the update" />}
    </div>
  )
}

/** The version that the update feed offers. */
export function AvailableVersion() {
  const isDenied = useDenied('settings:read') !== null
  const query = useQuery({ ...updateFeed(), enabled: !isDenied })
  if (isDenied) return null
  return (
    <Card title="Available updates">
      <QueryState query={query} what="the update feed">
        {feed =>
          feed.status === 'off' ? (
            <div className="flex flex-wrap items-center gap-2">
              <p className="mr-auto text-pretty text-ink-2">
                Follow an update feed to get an alert for each new version.
              </p>
              <ButtonLink href={paths.settings('downloads')}>Set up a feed</ButtonLink>
            </div>
          ) : (
            <Followed feed={feed} />
          )
        }
      </QueryState>
    </Card>
  )
}
