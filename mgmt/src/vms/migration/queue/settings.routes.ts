import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { MigrationSettings, MigrationSettingsUpdate } from './settings.schema.ts'
import type { MigrationSettingsService } from './settings.ts'

/** `/cluster/migration`: how many migrations run at once, and how fast. */
export const migrationSettingsRoutes =
  (service: MigrationSettingsService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    const path = '/cluster/migration'
    route(`GET ${path}`, {
      operationId: 'getMigrationSettings',
      summary: 'Get the concurrency and bandwidth limits for migrations',
      response: MigrationSettings,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ etag }) => {
        const { settings, revision } = await service.get()
        etag(revision)
        return settings
      },
    })
    route(`PATCH ${path}`, {
      operationId: 'updateMigrationSettings',
      summary: 'Change the limits for migrations, including those that are queued or running',
      body: MigrationSettingsUpdate,
      response: MigrationSettings,
      ifMatch: 'required',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'cluster.migration',
      run: async ({ body, ifMatch, etag }) => {
        const before = await service.get()
        ifMatch(before.revision)
        const { settings, revision } = await service.update(body, before.revision)
        etag(revision)
        return settings
      },
    })
  }
