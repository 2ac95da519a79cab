import type { FastifyRequest } from 'fastify'
import { accepted } from '../../core/api/accepted.ts'
import { listedFor } from '../../core/api/access.ts'
import { DryRunQuery, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { isDryRun } from '../../core/http/dry-run.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import {
  BackupCoverageList,
  BackupCoverageQuery,
  BackupDetails,
  BackupList,
  BackupParams,
  BackupQuery,
  VmBackUp,
} from './backup.schema.ts'
import type { BackupService } from './backup.service.ts'
import { VmRestore, VmRestorePreview } from './restore.schema.ts'

export const BACKUP_PATH = '/backup-targets/:id/backups/:backupId'
export const refOf = ({ id, backupId }: { id: string; backupId: string }) => ({ targetId: id, backupId })

export function backupRoutes(backups: BackupService, targets: TargetService): Routes {
  const reads = { permission: 'backups:read', servedBy: 'compute' } as const
  const near = nearTarget(targets)
  const hostOfRestore = async (request: FastifyRequest, body: unknown) => {
    const { replaceVmId, hostId } = VmRestore.safeParse(body).data ?? {}
    return replaceVmId === undefined ? (hostId ?? (await near.hostOf(request))) : await backups.hostOfVm(replaceVmId)
  }

  return api => {
    const { route, task } = operationsOf(api, 'backups')

    route('GET /backups', {
      operationId: 'listBackups',
      summary: 'List backups, newest first',
      query: BackupQuery,
      response: BackupList,
      ...reads,
      sites: 'open',
      members: 'any',
      shows: 'backups',
      run: ({ query, request }) => backups.list(query, listedFor(request)),
    })

    route('GET /backups/coverage', {
      operationId: 'listBackupCoverage',
      summary: 'List VMs with their backup status and their backups by day',
      query: BackupCoverageQuery,
      response: BackupCoverageList,
      ...reads,
      sites: 'open',
      run: ({ query }) => backups.coverage(query),
    })

    route(`GET ${BACKUP_PATH}`, {
      operationId: 'getBackup',
      summary: 'Get a backup with the VM that it contains',
      params: BackupParams,
      response: BackupDetails,
      ...reads,
      ...near,
      sites: 'open',
      members: 'backup',
      shows: 'backups',
      run: ({ params }) => backups.describe(refOf(params)),
    })

    route(`POST ${BACKUP_PATH}/actions/restore`, {
      operationId: 'restoreBackup',
      summary: 'Restore a backup, in place or as a new VM',
      description: 'A dry run responds with status 200, and with everything that would differ.',
      params: BackupParams,
      query: DryRunQuery,
      body: VmRestore,
      response: { 200: VmRestorePreview, 202: TaskAccepted },
      permission: 'backups:restore',
      sites: 'open',
      members: 'backup',
      audit: 'backup.restore',
      servedBy: 'chosen',
      hostOf: hostOfRestore,
      dryRun: true,
      run: async ({ params, body, by, request, reply }) => {
        const restore = [refOf(params), body, by] as const
        if (isDryRun(request)) return await backups.previewRestore(...restore)
        const { task, vmId } = await backups.restore(...restore)
        return accepted(reply, task, vmId)
      },
    })

    task('POST /vms/:id/actions/back-up', {
      operationId: 'backUpVm',
      summary: 'Back up a VM now; the backup is kept until it is deleted',
      body: VmBackUp,
      permission: 'backups:write',
      sites: 'open',
      audit: 'vm.back-up',
      run: ({ id, body, by }) => backups.backUpNow(id, body, by),
    })
  }
}
