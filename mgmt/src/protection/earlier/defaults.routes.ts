import { z } from 'zod'
import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { UnsafeDefaultId, UnsafeDefaultList } from './defaults.schema.ts'
import type { UnsafeDefaults } from './defaults.service.ts'

export const unsafeDefaultRoutes =
  (service: UnsafeDefaults): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/unsafe-defaults', {
      operationId: 'listUnsafeDefaults',
      summary: 'List what the defaults of earlier versions have left unsafe, with the remedies',
      description: 'It is empty until the update is confirmed, and in a new installation.',
      response: UnsafeDefaultList,
      permission: 'settings:read',
      sites: 'open',
      servedBy: 'any',
      run: async () => ({ items: await service.list() }),
    })

    route('POST /cluster/unsafe-defaults/actions/keep', {
      operationId: 'keepUnsafeDefault',
      summary: 'Keep an unsafe default, and remove it from the list',
      body: z.strictObject({ finding: UnsafeDefaultId }),
      permission: 'settings:write',
      sites: 'open',
      servedBy: 'any',
      audit: 'cluster.keep-unsafe-default',
      run: ({ body }) => service.keep(body.finding),
    })
  }
