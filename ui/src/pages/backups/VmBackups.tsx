import { useQuery } from '@tanstack/react-query'
import { Archive } from 'lucide-react'
import { useState } from 'react'
import { backupQueries } from '../../api/backup-queries.ts'
import { useDenied } from '../../api/can.ts'
import { ButtonLink, TextLink } from '../../components/Link.tsx'
import { QueryState } from '../../components/QueryState.tsx'
import { scheduleText } from '../../components/schedule.ts'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { Notice } from '../../ui/Notice.tsx'
import { StateBadge } from '../../ui/StateBadge.tsx'
import { paths } from '../../util/paths.ts'
import { BackUpNow } from './BackUpNow.tsx'
import { BackupTable } from './BackupTable.tsx'
import { COVERAGE } from './backup-labels.ts'
import { RunningTasks } from './RunningTasks.tsx'
import { VmReplication } from './replication/ReplicationTab.tsx'

export function VmBackupsTab({ vmId }: { vmId: string }) {
  return (
    <div className="flex min-h-full flex-col">
      <VmReplication vmId={vmId} />
      <VmBackups vmId={vmId} />
      <RunningTasks />
    </div>
  )
}

/** The backups of a VM, which need not exist any more. */
export function VmBackups({ vmId }: { vmId: string }) {
  const denied = useDenied('backups:write')
  const [isBackingUp, setBackingUp] = useState(false)
  const targets = useQuery(backupQueries.targets()).data
  const jobs = useQuery(backupQueries.jobs()).data
  const backups = useQuery(backupQueries.backups({ vmId }))
  const { rows: [vm] = [], problems = [] } = useQuery(backupQueries.coverage({ vmId })).data ?? {}
  if (targets?.length === 0)
    return (
      <EmptyState
        icon={<Archive />}
        title="No backup target"
        actions={<ButtonLink href={paths.backups()}>Set up backups</ButtonLink>}
      >
        Add a target to back up this virtual machine.
      </EmptyState>
    )
  const writable = (targets ?? []).filter(({ config }) => !config.readOnly)
  const own = (jobs ?? []).filter(({ id }) => vm?.backupJobIds.includes(id))
  return (
    <div className="flex flex-col gap-3 p-5">
      {vm && (
        <div className="flex flex-wrap items-center gap-3">
          <StateBadge {...COVERAGE[vm.status]} />
          <span className="min-w-0 flex-1 text-ink-2">
            {own.map(({ name, config }) => `${name}: ${scheduleText(config.schedule)}`).join('; ')}
            {vm.status === 'no-job' && <TextLink href={paths.backups('jobs')}>Add it to a backup job</TextLink>}
            {vm.status === 'absent' && 'This VM was deleted, or belongs to another installation.'}
          </span>
          {vm.status !== 'absent' && (
            <Button
              icon={<Archive />}
              disabledReason={denied ?? (writable.length === 0 ? 'All targets are read-only' : null)}
              onClick={() => setBackingUp(true)}
            >
              Back up now
            </Button>
          )}
        </div>
      )}
      {vm?.problem && <Notice tone="bad" title={vm.problem} />}
      {vm && vm.status !== 'absent' && backups.data?.some(({ lineage }) => lineage === 'other') && (
        <Notice tone="warn" title="Another installation has backed up a VM with the same ID">
          Its backups are marked. They do not count as backups of this VM, and do not expire here.
        </Notice>
      )}
      {problems.map(problem => (
        <Notice key={problem} tone="warn" title="Some backups are not listed">
          {problem}
        </Notice>
      ))}
      <QueryState query={backups} what="the backups">
        {all => <BackupTable backups={all} targets={targets ?? []} jobs={jobs} />}
      </QueryState>
      {isBackingUp && vm && (
        <BackUpNow
          vm={vm}
          targets={writable}
          preferredId={own[0]?.config.backupTargetId}
          onClose={() => setBackingUp(false)}
        />
      )}
    </div>
  )
}
