import { IdParams } from '../../../core/api/common.schema.ts'
import { digestOf, etagOf, honourIfMatch } from '../../../core/api/etag.ts'
import type { Routes } from '../../../core/api/http.ts'
import { PoolFencing, PoolFencingList, PoolFencingSettings } from './storage-fencing.schema.ts'
import type { StorageFencingService } from './storage-fencing.service.ts'

const tags = ['cluster']
const revisionOf = ({ enabled }: PoolFencingSettings) => digestOf(enabled)

/** The pools through which failed hosts are fenced. */
export const storageFencingRoutes =
  (service: StorageFencingService): Routes =>
  api => {
    api.get(
      '/cluster/storage-fencing',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listStorageFencing',
          tags,
          summary: 'List the pools that can fence hosts',
          response: { 200: PoolFencingList },
        },
      },
      async () => ({ items: await service.list() }),
    )
    api.get(
      '/pools/:id/fencing',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getPoolFencing',
          tags,
          summary: 'Get the storage fencing of a pool',
          params: IdParams,
          response: { 200: PoolFencing },
        },
      },
      async (request, reply) => {
        const fencing = await service.get(request.params.id)
        reply.header('etag', etagOf(revisionOf(fencing)))
        return fencing
      },
    )
    api.put(
      '/pools/:id/fencing',
      {
        config: { permission: 'settings:write', audit: 'pool.fencing' },
        schema: {
          operationId: 'setPoolFencing',
          tags,
          summary: 'Enable or disable storage fencing for a pool',
          params: IdParams,
          body: PoolFencingSettings,
          response: { 200: PoolFencing },
        },
      },
      async (request, reply) => {
        const { id } = request.params
        const revision = async () => revisionOf(await service.get(id))
        const fencing = await honourIfMatch(request, revision, () => service.set(id, request.body))
        reply.header('etag', etagOf(revisionOf(fencing)))
        return fencing
      },
    )
  }
