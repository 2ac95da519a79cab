import type { Routes } from '../../core/api/http.ts'
import { FailoverSettings, FailoverState } from './failover.schema.ts'
import type { FailoverService } from './failover.service.ts'

const tags = ['cluster']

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
      async () => await service.get(),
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
      async request => await service.set(request.body),
    )
  }
