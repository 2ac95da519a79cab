import type { FastifyRequest } from 'fastify'
import type { z } from 'zod'
import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Api } from '../core/api/http.ts'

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
  const { path, operation, summaries, service } = options
  const schemas: { settings: z.ZodType; update: z.ZodType } = options.schemas
  const common = { tags: ['settings'], response: { 200: schemas.settings } }

  api.get(
    `/settings/${path}`,
    {
      config: { permission: 'settings:read' },
      schema: { operationId: `get${operation}`, summary: summaries.get, ...common },
    },
    async (_, reply) => {
      const { settings, revision } = await service.settings()
      reply.header('etag', etagOf(revision))
      return settings
    },
  )

  api.put(
    `/settings/${path}`,
    {
      config: { permission: 'settings:write', audit: `settings.${path}` },
      schema: { operationId: `set${operation}`, summary: summaries.put, body: schemas.update, ...common },
    },
    async (request, reply) => {
      const { revision } = await service.settings()
      requireIfMatch(request, revision)
      // fastify cannot derive the type of the body from a generic schema.
      const changed = await service.change(request.body as Update, revision, request)
      reply.header('etag', etagOf((await service.settings()).revision))
      return changed
    },
  )
}
