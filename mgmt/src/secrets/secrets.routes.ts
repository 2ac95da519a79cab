import type { Routes } from '../core/api/http.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { paginate } from '../core/api/page.ts'
import { type SecretInfo, SecretInfoList, SecretQuery } from './secrets.schema.ts'
import type { SecretsService } from './secrets.service.ts'

export const secretsRoutes =
  (service: SecretsService): Routes =>
  api => {
    api.get(
      '/settings/secrets',
      {
        config: { permission: 'settings:read' },
        schema: {
          operationId: 'listSecrets',
          summary: 'List the secrets of all hosts that respond, without their values',
          tags: ['cluster'],
          querystring: SecretQuery,
          response: { 200: SecretInfoList },
        },
      },
      async request => {
        const page = (items: SecretInfo[]) => paginate(items, request.query, ({ id }) => id)
        if (request.query.scope === 'host') return page(await service.ofHost())
        const others = await pagesOfOtherHosts<SecretInfo>(request, 'settings/secrets?scope=host&limit=1000')
        return page([...(await service.list()), ...others.flatMap(({ items }) => items)])
      },
    )
  }
