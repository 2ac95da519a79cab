import { etagOf, requireIfMatch } from '../../../core/api/etag.ts'
import type { Routes } from '../../../core/api/http.ts'
import { MigrationSettings, MigrationSettingsUpdate } from './settings.schema.ts'
import type { MigrationSettingsService } from './settings.ts'

const tags = ['cluster']

/** `/cluster/migration`: how many migrations run at once, and how fast. */
export const migrationSettingsRoutes =
  (service: MigrationSettingsService): Routes =>
  api => {
    const path = '/cluster/migration'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getMigrationSettings',
          tags,
          summary: 'Get the concurrency and bandwidth limits for migrations',
          response: { 200: MigrationSettings },
        },
      },
      async (_request, reply) => {
        const { settings, revision } = await service.get()
        reply.header('etag', etagOf(revision))
        return settings
      },
    )
    api.patch(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.migration' },
        schema: {
          operationId: 'updateMigrationSettings',
          tags,
          summary: 'Change the limits for migrations, including those that are queued or running',
          body: MigrationSettingsUpdate,
          response: { 200: MigrationSettings },
        },
      },
      async (request, reply) => {
        const before = await service.get()
        requireIfMatch(request, before.revision)
        const { settings, revision } = await service.update(request.body, before.revision)
        reply.header('etag', etagOf(revision))
        return settings
      },
    )
  }
