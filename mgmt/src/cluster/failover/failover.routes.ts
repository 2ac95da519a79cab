import { digestOf, etagOf, honourIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { FailoverSettings, FailoverState } from './failover.schema.ts'
import type { FailoverService } from './failover.service.ts'

const tags = ['cluster']
const revisionOf = ({ enabled, lostStorage }: FailoverSettings) => digestOf([enabled, lostStorage])

/** `/cluster/high-availability`: whether VMs of failed hosts start on others. */
export const failoverRoutes =
  (service: FailoverService): Routes =>
  api => {
    const path = '/cluster/high-availability'
    api.get(
      path,
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHighAvailability',
          tags,
          summary: 'Get the high availability status',
          response: { 200: FailoverState },
        },
      },
      async (_, reply) => {
        const state = await service.get()
        reply.header('etag', etagOf(revisionOf(state)))
        return state
      },
    )
    api.patch(
      path,
      {
        config: { permission: 'settings:write', audit: 'cluster.high-availability' },
        schema: {
          operationId: 'updateHighAvailability',
          tags,
          summary: 'Enable or disable high availability',
          body: FailoverSettings,
          response: { 200: FailoverState },
        },
      },
      async (request, reply) => {
        const revision = async () => revisionOf(await service.get())
        const state = await honourIfMatch(request, revision, () => service.set(request.body))
        reply.header('etag', etagOf(revisionOf(state)))
        return state
      },
    )
  }
