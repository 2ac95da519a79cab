import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { BACKUP_PATH, refOf } from '../catalog/backup.routes.ts'
import { BackupHoldCreate, BackupParams } from '../catalog/backup.schema.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import type { HoldService } from './hold.service.ts'

export function holdRoutes(holds: HoldService, targets: TargetService): Routes {
  const writes = { permission: 'backups:write', ...nearTarget(targets) } as const
  return api => {
    const { task } = operationsOf(api, 'backups')

    task(`POST ${BACKUP_PATH}/actions/hold`, {
      operationId: 'holdBackup',
      summary: 'Put a backup on hold, so that it neither expires nor can be deleted',
      params: BackupParams,
      body: BackupHoldCreate,
      ...writes,
      sites: 'open',
      audit: 'backup.hold',
      run: ({ params, body, by }) => holds.hold(refOf(params), body.reason, by),
    })

    task(`POST ${BACKUP_PATH}/actions/release-hold`, {
      operationId: 'releaseBackupHold',
      summary: 'Release the hold on a backup, so that retention applies to it again',
      params: BackupParams,
      ...writes,
      sites: 'open',
      audit: 'backup.release-hold',
      run: ({ params, by }) => holds.release(refOf(params), by),
    })
  }
}
