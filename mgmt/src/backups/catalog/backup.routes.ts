import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { DryRunQuery, IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { paginate } from '../../core/api/page.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import { VmRestore, VmRestorePreview } from '../../vms/backup/restore.schema.ts'
import { nearTarget, requestorOf, tags } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import {
  type Backup,
  BackupCoverageList,
  BackupCoverageQuery,
  BackupDetails,
  BackupList,
  BackupParams,
  BackupQuery,
  VmBackUp,
} from './backup.schema.ts'
import type { BackupService } from './backup.service.ts'

export const BACKUP_PATH = '/backup-targets/:id/backups/:backupId'
export const refOf = ({ id, backupId }: { id: string; backupId: string }) => ({ targetId: id, backupId })
const byTime = ({ time, backupTargetId, id }: Backup) => `${time} ${backupTargetId} ${id}`

export function backupRoutes(backups: BackupService, targets: TargetService): Routes {
  const reads = { permission: 'backups:read', servedBy: 'compute' } as const
  const near = nearTarget(targets)
  const hostOfRestore = async (request: FastifyRequest, body: unknown) => {
    const { replaceVmId, hostId } = VmRestore.safeParse(body).data ?? {}
    return replaceVmId === undefined ? (hostId ?? (await near.hostOf(request))) : await backups.hostOfVm(replaceVmId)
  }

  return api => {
    api.get(
      '/backups',
      {
        schema: {
          operationId: 'listBackups',
          tags,
          summary: 'List backups, newest first',
          querystring: BackupQuery,
          response: { 200: BackupList },
        },
        config: reads,
      },
      async request => {
        const { query } = request
        const found = await backups.list(query)
        const listed = found.backups.filter(listedFor(request))
        return { ...paginate(listed, query, byTime, 'descending'), problems: found.problems }
      },
    )

    api.get(
      '/backups/coverage',
      {
        schema: {
          operationId: 'listBackupCoverage',
          tags,
          summary: 'List VMs with their backup status and their backups by day',
          querystring: BackupCoverageQuery,
          response: { 200: BackupCoverageList },
        },
        config: reads,
      },
      async ({ query }) => {
        const { rows, problems } = await backups.coverage(query)
        return { ...paginate(rows, query, ({ id }) => id), problems }
      },
    )

    api.get(
      BACKUP_PATH,
      {
        schema: {
          operationId: 'getBackup',
          tags,
          summary: 'Get a backup with the VM that it contains',
          params: BackupParams,
          response: { 200: BackupDetails },
        },
        config: { ...reads, ...near },
      },
      async ({ params }) => await backups.describe(refOf(params)),
    )

    api.post(
      `${BACKUP_PATH}/actions/restore`,
      {
        schema: {
          operationId: 'restoreBackup',
          tags,
          summary: 'Restore a backup, in place or as a new VM',
          description: 'A dry run responds with status 200, and with everything that would differ.',
          params: BackupParams,
          querystring: DryRunQuery,
          body: VmRestore,
          response: { 200: VmRestorePreview, 202: TaskAccepted },
        },
        config: {
          permission: 'backups:restore',
          audit: 'backup.restore',
          servedBy: 'chosen',
          hostOf: hostOfRestore,
          dryRun: true,
        },
      },
      async (request, reply) => {
        const restore = [refOf(request.params), request.body, requestorOf(request)] as const
        if (isDryRun(request)) return await backups.previewRestore(...restore)
        const { task, vmId } = await backups.restore(...restore)
        return accepted(reply, task, vmId)
      },
    )

    api.post(
      '/vms/:id/actions/back-up',
      {
        schema: {
          operationId: 'backUpVm',
          tags,
          summary: 'Back up a VM now; the backup is kept until it is deleted',
          params: IdParams,
          body: VmBackUp,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'backups:write', audit: 'vm.back-up' },
      },
      async (request, reply) =>
        accepted(reply, await backups.backUpNow(request.params.id, request.body, requestorOf(request))),
    )
  }
}
