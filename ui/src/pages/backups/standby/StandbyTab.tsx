import { useQuery } from '@tanstack/react-query'
import { LifeBuoy, Plus } from 'lucide-react'
import { useState } from 'react'
import type { BackupTarget, StandbyVm } from '../../../../../mgmt/api-types.ts'
import { useDenied } from '../../../api/can.ts'
import { useComputeHosts } from '../../../api/useComputeHosts.ts'
import { Ago } from '../../../components/Ago.tsx'
import { TextLink } from '../../../components/Link.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import type { Tone } from '../../../ui/Badge.tsx'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { EmptyState } from '../../../ui/EmptyState.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { paths } from '../../../util/paths.ts'
import { formatBytes } from '../../../util/units.ts'
import { BOOT_TEST } from '../backup-labels.ts'
import { Lines } from '../Lines.tsx'
import { useSiteName } from '../replication/replication-queries.ts'
import { CreateStandby } from './CreateStandby.tsx'
import { StandbyActions } from './StandbyActions.tsx'
import { standbyQueries } from './standby-queries.ts'

const STATUS: Record<StandbyVm['state']['status'], { tone: Tone; label: string }> = {
  empty: { tone: 'info', label: 'Awaiting first copy' },
  ready: { tone: 'ok', label: 'Ready' },
  lagging: { tone: 'bad', label: 'Lagging' },
  failed: { tone: 'warn', label: 'Update failed' },
  paused: { tone: 'neutral', label: 'Paused' },
  'source-paused': { tone: 'warn', label: 'Paused at source' },
  abandoned: { tone: 'warn', label: 'Abandoned' },
}

const NOT_READY = { tone: 'bad', label: 'Not ready' } as const

function LastTest({ state: { testVmId, lastTest } }: Pick<StandbyVm, 'state'>) {
  if (testVmId !== null) return <TextLink href={paths.vmConsole(testVmId)}>Open console</TextLink>
  if (lastTest === null) return 'Never'
  return (
    <Lines note={lastTest.status === 'failed' ? lastTest.message : <Ago at={lastTest.at} />}>
      <StateBadge {...BOOT_TEST[lastTest.status]} />
    </Lines>
  )
}

export function StandbyTab({ targets }: { targets: readonly BackupTarget[] }) {
  const query = useQuery(standbyQueries.list())
  const hosts = useComputeHosts() ?? []
  const denied = useDenied('backups:write')
  const [isCreating, setCreating] = useState(false)
  const siteName = useSiteName()
  const noTarget = targets.length === 0 ? 'Add a backup target first, or set up replication at the source' : null
  const create = (
    <Button icon={<Plus />} disabledReason={denied ?? noTarget} onClick={() => setCreating(true)}>
      Create standby VMs
    </Button>
  )
  const cellsOf = (standby: StandbyVm) => {
    const { name, config, state } = standby
    const sizeBytes = state.disks.reduce((sum, disk) => sum + disk.sizeBytes, 0)
    const where = [sizeBytes > 0 && formatBytes(sizeBytes), hosts.find(({ id }) => id === state.hostId)?.name]
    const about = [
      state.writtenBytes !== null && `${formatBytes(state.writtenBytes)} written`,
      state.installation && `from ${state.installation.name}`,
      state.excludedDisks && `without ${state.excludedDisks.join(' and ')}`,
    ]
    return [
      <Lines key="name" note={where.filter(Boolean).join(' on ')}>
        <span className="font-medium">{name}</span>
      </Lines>,
      <Lines key="status" note={state.problem}>
        <StateBadge {...(state.status === 'ready' && state.isReady === false ? NOT_READY : STATUS[state.status])} />
      </Lines>,
      <Lines key="backup" note={about.filter(Boolean).join(', ')}>
        {state.backupTime === null ? 'None yet' : <Ago at={state.backupTime} />}
      </Lines>,
      <Lines key="source" note={config.replication ? 'Replication' : 'Backups'}>
        {config.replication
          ? siteName(config.replication.siteId)
          : targets.find(({ id }) => id === config.backupTargetId)?.name}
      </Lines>,
      <LastTest key="test" state={state} />,
      <StandbyActions key="actions" standby={standby} targets={targets} />,
    ]
  }
  return (
    <div className="flex h-full flex-col gap-3 overflow-y-auto p-5">
      <QueryState query={query} what="the standby VMs">
        {standbys =>
          standbys.length === 0 ? (
            <EmptyState icon={<LifeBuoy />} title="No standby VMs" actions={create}>
              A standby is a copy of another site's VM that is kept current by replication or from its backups, so that
              it starts at once when that site is lost.{' '}
              <TextLink href={paths.help('standby-vms')}>About standby VMs</TextLink>
            </EmptyState>
          ) : (
            <>
              <div className="flex justify-end">{create}</div>
              <Card padded={false}>
                <SimpleTable
                  label="Standby VMs"
                  head={['Name', 'Status', 'Recovery point', 'Source', 'Last test', '']}
                  empty="No standby VMs."
                  rows={standbys
                    .toSorted((a, b) => a.name.localeCompare(b.name))
                    .map(standby => ({ key: standby.id, cells: cellsOf(standby) }))}
                />
              </Card>
            </>
          )
        }
      </QueryState>
      {isCreating && <CreateStandby targets={targets} standbys={query.data ?? []} onClose={() => setCreating(false)} />}
    </div>
  )
}
