import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { requestorOf, tags } from '../targets/target.routes.ts'
import { BackupJob, BackupJobCreate, BackupJobRunQuery, BackupJobUpdate } from './job.schema.ts'
import type { JobService } from './job.service.ts'

export function jobRoutes(jobs: JobService): Routes {
  const resources = resourceRoutes(jobs.resources, {
    tag: 'backups',
    item: BackupJob,
    create: BackupJobCreate,
    update: BackupJobUpdate,
    summaries: { delete: 'Delete a backup job; its backups are kept, and no longer expire' },
  })
  return async api => {
    await resources(api)
    api.post(
      '/backup-jobs/:id/actions/run',
      {
        schema: {
          operationId: 'runBackupJob',
          tags,
          summary: 'Run a backup job now',
          params: IdParams,
          querystring: BackupJobRunQuery,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'backup-job.run', servedBy: 'named' },
      },
      async (request, reply) =>
        accepted(reply, await jobs.runNow(request.params.id, request.query.hostId, requestorOf(request))),
    )
  }
}
