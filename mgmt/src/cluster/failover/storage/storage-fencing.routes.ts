import { digestOf } from '../../../core/api/etag.ts'
import type { Routes } from '../../../core/api/http.ts'
import { operationsOf } from '../../../core/api/operations.ts'
import { PoolFencing, PoolFencingList, PoolFencingSettings } from './storage-fencing.schema.ts'
import type { StorageFencingService } from './storage-fencing.service.ts'

const revisionOf = ({ enabled }: PoolFencingSettings) => digestOf(enabled)

/** The pools through which failed hosts are fenced. */
export const storageFencingRoutes =
  (service: StorageFencingService): Routes =>
  api => {
    const { route } = operationsOf(api, 'cluster')

    route('GET /cluster/storage-fencing', {
      operationId: 'listStorageFencing',
      summary: 'List the pools that can fence hosts',
      response: PoolFencingList,
      permission: 'hosts:read',
      sites: 'open',
      run: async () => ({ items: await service.list() }),
    })
    route('GET /pools/:id/fencing', {
      operationId: 'getPoolFencing',
      summary: 'Get the storage fencing of a pool',
      response: PoolFencing,
      sets: ['ETag'],
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id, etag }) => {
        const fencing = await service.get(id)
        etag(revisionOf(fencing))
        return fencing
      },
    })
    route('PUT /pools/:id/fencing', {
      operationId: 'setPoolFencing',
      summary: 'Enable or disable storage fencing for a pool',
      body: PoolFencingSettings,
      response: PoolFencing,
      ifMatch: 'optional',
      sets: ['ETag'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'pool.fencing',
      run: async ({ id, body, honourIfMatch, etag }) => {
        const revision = async () => revisionOf(await service.get(id))
        const fencing = await honourIfMatch(revision, () => service.set(id, body))
        etag(revisionOf(fencing))
        return fencing
      },
    })
  }
