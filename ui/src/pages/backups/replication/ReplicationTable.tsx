import type { Replication } from '../../../../../mgmt/api-types.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import type { Tone } from '../../../ui/Badge.tsx'
import { Card } from '../../../ui/Card.tsx'
import { ProgressBar } from '../../../ui/ProgressBar.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { byName } from '../../../util/sort.ts'
import { formatBytes } from '../../../util/units.ts'
import { Lines } from '../Lines.tsx'
import { ReplicationActions } from './ReplicationActions.tsx'
import { useSiteName } from './replication-queries.ts'

const STATUS: Record<Replication['state']['status'], { tone: Tone; label: string }> = {
  copying: { tone: 'info', label: 'First copy' },
  ready: { tone: 'ok', label: 'Ready' },
  lagging: { tone: 'bad', label: 'Lagging' },
  failed: { tone: 'warn', label: 'Cycle failed' },
  paused: { tone: 'neutral', label: 'Paused' },
}

function lastCycleText({ state: { lastCycle } }: Replication): string | null {
  if (lastCycle === null) return null
  const { sentBytes, seconds } = lastCycle
  return sentBytes === 0 ? 'No data to send' : `${formatBytes(sentBytes)} sent in ${seconds.toFixed(1)} s`
}

export function ReplicationTable({ replications }: { replications: readonly Replication[] }) {
  const siteName = useSiteName()
  const cellsOf = (replication: Replication) => {
    const { name, config, state } = replication
    const { activity, standby, lastComparison } = state
    return [
      <Lines key="name" note={`Every ${config.intervalSeconds} s`}>
        <TextLink href={paths.vm(config.vmId)}>{name}</TextLink>
      </Lines>,
      <Lines key="status" note={state.problem ?? activity?.message}>
        <StateBadge {...STATUS[state.status]} />
        {activity && activity.percent !== null && (
          <ProgressBar label={`Cycle of ${name}`} value={activity.percent / 100} />
        )}
      </Lines>,
      <Lines key="replica" note={state.replicaTime && lastCycleText(replication)}>
        {state.replicaTime === null ? 'None' : <Ago at={state.replicaTime} />}
      </Lines>,
      <Lines key="target" note={standby && `On ${standby.hostName}`}>
        {siteName(config.siteId)}
      </Lines>,
      lastComparison && (
        <Lines key="comparison" note={`${lastComparison.reason} Sent ${formatBytes(lastComparison.sentBytes)}.`}>
          <Ago at={lastComparison.at} />
        </Lines>
      ),
      <ReplicationActions key="actions" replication={replication} />,
    ]
  }
  return (
    <Card padded={false}>
      <SimpleTable
        label="Replications"
        head={['Replication', 'Status', 'Recovery point', 'Target', 'Last comparison', '']}
        empty="No replications."
        rows={replications.toSorted(byName).map(replication => ({ key: replication.id, cells: cellsOf(replication) }))}
      />
    </Card>
  )
}
