import { accepted } from '../../core/api/accepted.ts'
import { IdParams, TaskAccepted } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { nearTarget, requestorOf, tags } from '../targets/target.routes.ts'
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
    api.get(
      '/backup-targets/:id/settings',
      {
        schema: {
          operationId: 'getBackedUpSettings',
          tags,
          summary: 'Get the newest settings report of each host on a backup target',
          params: IdParams,
          response: { 200: BackedUpSettings },
        },
        config: { permission: 'settings:read', ...nearTarget(targets) },
      },
      async ({ params }) => await settings.read(await targets.require(params.id)),
    )

    api.get(
      '/backup-targets/:id/settings/:reportId/preview',
      {
        schema: {
          operationId: 'previewSettingsRestore',
          tags,
          summary: 'List the settings in a report, and which of them can be restored',
          params: SettingsReportParams,
          response: { 200: SettingsRestorePreview },
        },
        config: { permission: 'settings:read', ...nearTarget(targets) },
      },
      async ({ params }) => await restorer.preview(await targets.require(params.id), params.reportId),
    )

    api.post(
      '/backup-targets/:id/settings/:reportId/actions/restore',
      {
        schema: {
          operationId: 'restoreSettings',
          tags,
          summary: 'Restore the missing settings of a report',
          params: SettingsReportParams,
          body: SettingsRestore,
          response: { 202: TaskAccepted },
        },
        config: { permission: 'settings:write', audit: 'backup-target.restore-settings', ...nearTarget(targets) },
        // The stored hash of the request would let a passphrase be guessed.
        async preValidation({ body, headers }) {
          if (body?.secrets?.length) delete headers['idempotency-key']
        },
      },
      async (request, reply) => {
        const { params, body } = request
        const target = await targets.require(params.id)
        return accepted(reply, await restorer.restore(target, params.reportId, body, requestorOf(request)), target.id)
      },
    )
  }
}
