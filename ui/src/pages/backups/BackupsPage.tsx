import { useQuery } from '@tanstack/react-query'
import { Archive, Plus } from 'lucide-react'
import { useCallback, useState } from 'react'
import { backupQueries } from '../../api/backup-queries.ts'
import { useDenied, useMayEverywhere } from '../../api/can.ts'
import { TextLink } from '../../components/Link.tsx'
import { usePage, useSearchParam } from '../../components/page.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { Button } from '../../ui/Button.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { Tabs } from '../../ui/Tabs.tsx'
import { paths } from '../../util/paths.ts'
import { PlansTab } from '../recovery/PlansTab.tsx'
import { CalendarTab } from './CalendarTab.tsx'
import { JobDialog } from './jobs/JobDialog.tsx'
import { JobsTab } from './jobs/JobsTab.tsx'
import { ProjectBackups } from './ProjectBackups.tsx'
import { RunningTasks } from './RunningTasks.tsx'
import { ReplicationTab } from './replication/ReplicationTab.tsx'
import { StandbyTab } from './standby/StandbyTab.tsx'
import { AddTarget } from './targets/AddTarget.tsx'
import { TargetsTab } from './targets/TargetsTab.tsx'

const SCROLLS = 'h-full overflow-y-auto p-5'

export function BackupsPage() {
  usePage('Backups')
  return useMayEverywhere('backups:read') ? <AllBackups /> : <ProjectBackups />
}

function AllBackups() {
  const denied = useDenied('backups:write')
  const [tab, setTab] = useSearchParam('tab', 'vms')
  const [dialog, setDialog] = useState<'target' | 'job'>()
  const query = useQuery(backupQueries.targets())
  const targets = query.data ?? []
  const close = useCallback(() => setDialog(undefined), [])
  const noTarget = targets.some(({ config }) => !config.readOnly) ? null : 'Add a target that is not read-only first'
  const addTarget = (
    <Button
      icon={<Plus />}
      variant={targets.length === 0 ? 'primary' : 'default'}
      disabledReason={denied}
      onClick={() => setDialog('target')}
    >
      Add target
    </Button>
  )
  const actions = (
    <>
      {addTarget}
      <Button icon={<Plus />} variant="primary" disabledReason={denied ?? noTarget} onClick={() => setDialog('job')}>
        Create job
      </Button>
    </>
  )
  const withoutTarget = targets.length === 0 && (
    <EmptyState icon={<Archive />} title="No backup target" actions={addTarget}>
      Backups are incremental and encrypted, and go to an S3 bucket, an NFS export or a storage pool. To restore VMs of
      another installation, add its target. <TextLink href={paths.help('backup')}>About backups</TextLink>
    </EmptyState>
  )
  const tabs = [
    { id: 'vms', label: 'Virtual machines', content: withoutTarget || <CalendarTab /> },
    {
      id: 'jobs',
      label: 'Jobs',
      content: withoutTarget || (
        <div className={SCROLLS}>
          <JobsTab targets={targets} />
        </div>
      ),
    },
    { id: 'replication', label: 'Replication', content: <ReplicationTab /> },
    { id: 'standby', label: 'Standby VMs', content: <StandbyTab targets={targets} /> },
    { id: 'plans', label: 'Recovery plans', content: <PlansTab /> },
    {
      id: 'targets',
      label: 'Targets',
      content: withoutTarget || (
        <div className={SCROLLS}>
          <TargetsTab targets={targets} />
        </div>
      ),
    },
  ]
  return (
    <>
      <PageHeader title="Backups" actions={targets.length > 0 && actions} />
      <QueryState query={query} what="the backup targets">
        {() => (
          <Tabs label="Backups" tabs={tabs} value={tabs.some(({ id }) => id === tab) ? tab : 'vms'} onChange={setTab} />
        )}
      </QueryState>
      <RunningTasks />
      {dialog === 'target' && <AddTarget onClose={close} />}
      {dialog === 'job' && <JobDialog targets={targets} onClose={close} onSaved={() => setTab('jobs')} />}
    </>
  )
}
