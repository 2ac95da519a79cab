import { useQuery } from '@tanstack/react-query'
import { Ellipsis } from 'lucide-react'
import { type ReactNode, useState } from 'react'
import type { BackupJob, BackupTarget } from '../../../../../mgmt/api-types.ts'
import { BACKUP_KEYS, backupQueries } from '../../../api/backup-queries.ts'
import { useDenied } from '../../../api/can.ts'
import { api } from '../../../api/client.ts'
import { Ago } from '../../../components/Ago.tsx'
import { QueryState } from '../../../components/QueryState.tsx'
import { scheduleText } from '../../../components/schedule.ts'
import { useAction } from '../../../components/useAction.ts'
import { confirm } from '../../../stores/confirm.ts'
import { Button } from '../../../ui/Button.tsx'
import { Card } from '../../../ui/Card.tsx'
import { IconButton } from '../../../ui/IconButton.tsx'
import { Menu, MenuItem } from '../../../ui/Menu.tsx'
import { SimpleTable } from '../../../ui/SimpleTable.tsx'
import { StateBadge } from '../../../ui/StateBadge.tsx'
import { formatDateTime } from '../../../util/time.ts'
import { plural } from '../../../util/units.ts'
import { retentionText } from '../backup-labels.ts'
import { JobDialog } from './JobDialog.tsx'

type Props = { targets: readonly BackupTarget[] }

function Status({ job: { config, state } }: { job: BackupJob }) {
  const [first] = state.failures
  if (!config.enabled) return <StateBadge tone="neutral" label="Disabled" />
  if (state.vms === 0) return <StateBadge tone="warn" label="No VMs" />
  if (first === undefined && state.problem)
    return (
      <span className="flex max-w-64 flex-col gap-1 py-2 whitespace-normal">
        <StateBadge tone="warn" label="Incomplete" />
        <span className="text-xs break-words text-ink-2">{state.problem}</span>
      </span>
    )
  if (first === undefined)
    return state.lastBackupAt ? (
      <StateBadge tone="ok" label="Succeeded" />
    ) : (
      <StateBadge tone="info" label="Scheduled" />
    )
  return (
    <span className="flex max-w-64 flex-col gap-1 py-2 whitespace-normal">
      <StateBadge tone="bad" label={`Failed for ${plural(state.failures.length, 'VM')}`} />
      <span className="text-xs break-words text-ink-2">
        {first.vmName}: {first.message}
      </span>
    </span>
  )
}

function Actions({ job, targets }: Props & { job: BackupJob }) {
  const { name, config } = job
  const params = { id: job.id }
  const denied = useDenied('backups:write')
  const [isEditing, setEditing] = useState(false)
  const toggleLabel = config.enabled ? 'Disable' : 'Enable'
  const run = useAction({
    title: `Run ${name}`,
    run: () => api('POST', '/backup-jobs/{id}/actions/run', { params }),
    refresh: [['tasks']],
  })
  const toggle = useAction({
    title: `${toggleLabel} ${name}`,
    run: () => api('PATCH', '/backup-jobs/{id}', { params, body: { enabled: !config.enabled }, ifMatch: '*' }),
    refresh: BACKUP_KEYS,
  })
  const remove = useAction({
    title: `Delete ${name}`,
    run: () => api('DELETE', '/backup-jobs/{id}', { params, ifMatch: '*' }),
    refresh: BACKUP_KEYS,
  })
  const askToRemove = async () => {
    const message = 'Its backups are kept, and no longer expire.'
    if (await confirm({ title: `Delete ${name}?`, message, action: 'Delete' })) remove.mutate()
  }
  return (
    <span className="flex justify-end gap-1">
      <Button size="sm" busy={run.isPending} disabledReason={denied} onClick={() => run.mutate()}>
        Run now
      </Button>
      <Menu trigger={<IconButton size="sm" label={`Actions for ${name}`} icon={<Ellipsis />} />}>
        <MenuItem disabledReason={denied} onSelect={() => setEditing(true)}>
          Edit…
        </MenuItem>
        <MenuItem disabledReason={denied} onSelect={toggle.mutate}>
          {toggleLabel}
        </MenuItem>
        <MenuItem danger disabledReason={denied} onSelect={() => void askToRemove()}>
          Delete…
        </MenuItem>
      </Menu>
      {isEditing && <JobDialog job={job} targets={targets} onClose={() => setEditing(false)} />}
    </span>
  )
}

const twoLines = (first: ReactNode, second: ReactNode) => (
  <span className="flex flex-col py-2">
    {first}
    <span className="text-xs text-ink-3">{second}</span>
  </span>
)

export function JobsTab({ targets }: Props) {
  const query = useQuery(backupQueries.jobs())
  const nameOf = (id: string) => targets.find(target => target.id === id)?.name
  const cellsOf = (job: BackupJob) => {
    const { config, state } = job
    return [
      twoLines(<span className="font-medium">{job.name}</span>, plural(state.vms, 'VM')),
      <Status key="status" job={job} />,
      twoLines(scheduleText(config.schedule), `Keeps ${retentionText(config.retention)}`),
      twoLines(
        nameOf(config.backupTargetId),
        config.copyBackupTargetId && `Copy to ${nameOf(config.copyBackupTargetId)}`,
      ),
      twoLines(
        state.lastBackupAt ? <Ago at={state.lastBackupAt} /> : 'Never',
        state.nextAt && `Next: ${formatDateTime(state.nextAt).slice(0, 16)}`,
      ),
      <Actions key="actions" job={job} targets={targets} />,
    ]
  }
  return (
    <QueryState query={query} what="the backup jobs">
      {jobs => (
        <Card padded={false}>
          <SimpleTable
            label="Backup jobs"
            head={['Name', 'Status', 'Schedule', 'Target', 'Last backup', '']}
            empty="No jobs: nothing is backed up automatically."
            rows={jobs.map(job => ({ key: job.id, cells: cellsOf(job) }))}
          />
        </Card>
      )}
    </QueryState>
  )
}
