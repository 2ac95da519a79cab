import type { Routes } from '../core/api/http.ts'
import { operationsOf } from '../core/api/operations.ts'
import { pagesOfOtherHosts } from '../core/api/other-hosts.ts'
import { paginate } from '../core/api/page.ts'
import { type SecretInfo, SecretInfoList, SecretQuery } from './secrets.schema.ts'
import type { SecretsService } from './secrets.service.ts'

export const secretsRoutes =
  (service: SecretsService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /settings/secrets', {
      operationId: 'listSecrets',
      summary: 'List the secrets of all hosts that respond, without their values',
      query: SecretQuery,
      response: SecretInfoList,
      permission: 'settings:read',
      sites: 'open',
      run: async ({ query, request }) => {
        const page = (items: SecretInfo[]) => paginate(items, query, ({ id }) => id)
        if (query.scope === 'host') return page(await service.ofHost())
        const others = await pagesOfOtherHosts<SecretInfo>(request, 'settings/secrets?scope=host&limit=1000')
        return page([...(await service.list()), ...others.flatMap(({ items }) => items)])
      },
    })
  }
