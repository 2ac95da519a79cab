import type { FastifyRequest } from 'fastify'
import type { Routes } from '../../core/api/http.ts'
import { settingsRoutes } from '../settings.routes.ts'
import type { Situation } from './security.rules.ts'
import { SecurityRecommendations, SecuritySettings } from './security.schema.ts'
import type { SecurityService } from './security.service.ts'

const common = { tags: ['settings'], response: { 200: SecurityRecommendations } }

export const securityRoutes =
  (security: SecurityService, situationOf: (request: FastifyRequest) => Promise<Situation>): Routes =>
  api => {
    settingsRoutes(api, {
      path: 'security',
      operation: 'SecuritySettings',
      summaries: {
        get: 'Get the security settings',
        put: 'Change the security settings; refuses a rule that would lock you out',
      },
      schemas: { settings: SecuritySettings, update: SecuritySettings },
      service: {
        settings: security.settings,
        change: async (next, revision, request) => await security.change(next, revision, await situationOf(request)),
      },
    })

    api.get(
      '/settings/security/recommendations',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'getSecurityRecommendations',
          summary: 'Get which recommended security settings are on, and what keeps the others off',
          ...common,
        },
      },
      async request => ({ rules: security.recommendations(await situationOf(request)) }),
    )

    api.post(
      '/settings/security/actions/apply-recommended',
      {
        config: { permission: 'settings:write', audit: 'settings.security-recommendations' },
        schema: {
          operationId: 'applySecurityRecommendations',
          summary: 'Turn on every recommended security setting that has no obstacle',
          ...common,
        },
      },
      async request => ({ rules: await security.applyRecommended(await situationOf(request)) }),
    )
  }
