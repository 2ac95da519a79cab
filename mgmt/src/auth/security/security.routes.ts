import type { FastifyRequest } from 'fastify'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { settingsRoutes } from '../settings.routes.ts'
import type { Situation } from './security.rules.ts'
import { SecurityRecommendations, SecuritySettings } from './security.schema.ts'
import type { SecurityService } from './security.service.ts'

const common = { response: { 200: SecurityRecommendations } }

export const securityRoutes =
  (security: SecurityService, situationOf: (request: FastifyRequest) => Promise<Situation>): Routes =>
  api => {
    const { route } = operationsOf(api, 'settings')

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

    route('GET /settings/security/recommendations', {
      operationId: 'getSecurityRecommendations',
      summary: 'Get which recommended security settings are on, and what keeps the others off',
      ...common,
      permission: 'settings:read',
      sites: 'open',
      run: async ({ request }) => ({ rules: security.recommendations(await situationOf(request)) }),
    })

    route('POST /settings/security/actions/apply-recommended', {
      operationId: 'applySecurityRecommendations',
      summary: 'Turn on every recommended security setting that has no obstacle',
      ...common,
      permission: 'settings:write',
      sites: 'closed',
      audit: 'settings.security-recommendations',
      run: async ({ request }) => ({ rules: await security.applyRecommended(await situationOf(request)) }),
    })
  }
