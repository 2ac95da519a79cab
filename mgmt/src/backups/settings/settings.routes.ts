import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { nearTarget, tags } from '../targets/target.routes.ts'
import type { TargetService } from '../targets/target.service.ts'
import { BackedUpSettings } from './settings.schema.ts'
import type { SettingsService } from './settings.service.ts'

export function settingsRoutes(settings: SettingsService, targets: TargetService): Routes {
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
  }
}
