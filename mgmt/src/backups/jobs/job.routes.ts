import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { checkSchedule } from '../../core/api/schedule-checks.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { BackupJob, BackupJobCreate, BackupJobRunQuery, BackupJobUpdate } from './job.schema.ts'
import type { JobService } from './job.service.ts'

export function jobRoutes(jobs: JobService): Routes {
  const resources = resourceRoutes(jobs.resources, {
    tag: 'backups',
    item: BackupJob,
    create: BackupJobCreate,
    update: BackupJobUpdate,
    sites: 'open',
    checkRequest: ({ schedule }, stored) => checkSchedule(schedule, stored?.schedule),
    summaries: { delete: 'Delete a backup job; its backups are kept, and no longer expire' },
  })
  return async api => {
    const { task } = operationsOf(api, 'backups')

    await resources(api)
    task('POST /backup-jobs/:id/actions/run', {
      operationId: 'runBackupJob',
      summary: 'Run a backup job now',
      query: BackupJobRunQuery,
      permission: 'backups:write',
      sites: 'open',
      audit: 'backup-job.run',
      servedBy: 'named',
      run: ({ id, query, by }) => jobs.runNow(id, query.hostId, by),
    })
  }
}
