import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { nearTarget } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import type { SettingsRestoreService } from './restore.service.ts'
import { BackedUpSettings, SettingsReportParams, SettingsRestore, SettingsRestorePreview } from './settings.schema.ts'
import type { SettingsService } from './settings.service.ts'

export function settingsRoutes(
  settings: SettingsService,
  restorer: SettingsRestoreService,
  targets: TargetService,
): Routes {
  return api => {
    const { route, task } = operationsOf(api, 'backups')

    route('GET /backup-targets/:id/settings', {
      operationId: 'getBackedUpSettings',
      summary: 'Get the newest settings report of each host on a backup target',
      response: BackedUpSettings,
      permission: 'settings:read',
      ...nearTarget(targets),
      sites: 'open',
      run: async ({ id }) => await settings.read(await targets.require(id)),
    })

    route('GET /backup-targets/:id/settings/:reportId/preview', {
      operationId: 'previewSettingsRestore',
      summary: 'List the settings in a report, and which of them can be restored',
      params: SettingsReportParams,
      response: SettingsRestorePreview,
      permission: 'settings:read',
      ...nearTarget(targets),
      sites: 'open',
      run: async ({ id, reportId }) => await restorer.preview(await targets.require(id), reportId),
    })

    task('POST /backup-targets/:id/settings/:reportId/actions/restore', {
      operationId: 'restoreSettings',
      summary: 'Restore the missing settings of a report',
      params: SettingsReportParams,
      body: SettingsRestore,
      permission: 'settings:write',
      ...nearTarget(targets),
      sites: 'closed',
      audit: 'backup-target.restore-settings',
      // The stored hash of the request would let a passphrase be guessed.
      async preValidation({ body, headers }) {
        if ((body as { secrets?: unknown[] } | undefined)?.secrets?.length) delete headers['idempotency-key']
      },
      run: async ({ id, reportId, body, by }) => {
        const target = await targets.require(id)
        return { task: await restorer.restore(target, reportId, body, by), resourceId: target.id }
      },
    })
  }
}
