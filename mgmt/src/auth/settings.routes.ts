import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import type { Api } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'

interface SettingsRoutes<Settings, Update> {
  /** Below `/settings/`, and in the audit log. */
  path: string
  /** Follows the verb in the names of the operations. */
  operation: string
  summaries: { get: string; put: string }
  schemas: { settings: z.ZodType<Settings>; update: z.ZodType<Update> }
  service: {
    settings(): Promise<{ settings: Settings; revision: number }>
    change(update: Update, revision: number, request: FastifyRequest): Promise<Settings>
  }
}

/** Reads and replaces the settings of one way to log in. */
export function settingsRoutes<Settings, Update>(api: Api, options: SettingsRoutes<Settings, Update>): void {
  const { route } = operationsOf(api, 'settings')

  const { path, operation, summaries, service } = options
  const schemas: { settings: z.ZodType; update: z.ZodType } = options.schemas

  route(`GET /settings/${path}`, {
    operationId: `get${operation}`,
    summary: summaries.get,
    response: schemas.settings,
    sets: ['ETag'],
    permission: 'settings:read',
    sites: 'open',
    run: async ({ etag }) => {
      const { settings, revision } = await service.settings()
      etag(revision)
      return settings
    },
  })

  route(`PUT /settings/${path}`, {
    operationId: `set${operation}`,
    summary: summaries.put,
    body: schemas.update,
    response: schemas.settings,
    sets: ['ETag'],
    ifMatch: 'required',
    permission: 'settings:write',
    sites: 'closed',
    audit: `settings.${path}`,
    run: async ({ body, ifMatch, etag, request }) => {
      const { revision } = await service.settings()
      ifMatch(revision)
      const changed = await service.change(body as Update, revision, request)
      etag((await service.settings()).revision)
      return changed
    },
  })
}
