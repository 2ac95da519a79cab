import { queryOptions } from '@tanstack/react-query'
import type { Backup, BackupCoverage } from '../../../mgmt/api-types.ts'
import { api } from './client.ts'
import { list } from './list-queries.ts'
import { read, readAll } from './query.ts'

/** Which VMs a job selects, and whether it is late, changes without an event about backups. */
const INTERVAL_MS = 10_000

export const BACKUP_KEYS = [['backups'], ['backup-jobs'], ['backup-targets'], ['tasks']]

export const paramsOf = ({ id, backupTargetId }: Backup) => ({ id: backupTargetId, backupId: id })

export const backupQueries = {
  targets: () => list('backup-targets'),
  jobs: () => queryOptions({ ...list('backup-jobs'), refetchInterval: INTERVAL_MS }),
  backups: (query: { vmId?: string; backupJobId?: string }) =>
    readAll(['backups', 'list', query], '/backups', { query }),
  details: (backup: Backup) =>
    read(['backup-details', backup.id], '/backup-targets/{id}/backups/{backupId}', { params: paramsOf(backup) }),
  coverage: (filter: { timeZone?: string; vmId?: string }) =>
    queryOptions({
      queryKey: ['backups', 'list', 'coverage', filter],
      refetchInterval: INTERVAL_MS,
      async queryFn({ signal }) {
        const rows: BackupCoverage[] = []
        for (let pageToken: string | undefined; ;) {
          const page = await api('GET', '/backups/coverage', { query: { ...filter, limit: 1000, pageToken }, signal })
          rows.push(...page.items)
          if (page.nextPage === undefined) return { rows, problems: page.problems }
          pageToken = page.nextPage
        }
      },
    }),
}
