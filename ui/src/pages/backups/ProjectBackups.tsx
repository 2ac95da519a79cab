import { useQuery } from '@tanstack/react-query'
import { Archive } from 'lucide-react'
import { backupQueries } from '../../api/backup-queries.ts'
import { QueryState } from '../../components/QueryState.tsx'
import { EmptyState } from '../../ui/EmptyState.tsx'
import { PageHeader } from '../../ui/PageHeader.tsx'
import { BackupTable } from './BackupTable.tsx'
import { RunningTasks } from './RunningTasks.tsx'

/** For members of projects, who see neither targets nor jobs: the backups of each VM, also of deleted ones. */
export function ProjectBackups() {
  const query = useQuery(backupQueries.backups({}))
  return (
    <>
      <PageHeader title="Backups" />
      <QueryState query={query} what="the backups">
        {all =>
          all.length === 0 ? (
            <EmptyState icon={<Archive />} title="No backups yet">
              Ask an administrator to add your VMs to a backup job.
            </EmptyState>
          ) : (
            [...Map.groupBy(all, backup => backup.vmId)].map(([vmId, backups]) => (
              <section key={vmId} className="flex flex-col gap-2 px-5 pb-5">
                <h2 className="font-semibold">{backups[0]?.vmName}</h2>
                <BackupTable backups={backups} targets={[]} />
              </section>
            ))
          )
        }
      </QueryState>
      <RunningTasks />
    </>
  )
}
