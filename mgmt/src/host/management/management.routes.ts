import { IdParams } from '../../core/api/common.schema.ts'
import { requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsGet } from '../../core/api/settings.routes.ts'
import { Change } from '../changes/change.schema.ts'
import { ManagementNetwork, ManagementNetworkUpdate } from './management.schema.ts'
import type { ManagementService } from './management.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/management-network`: the network configuration of the host itself. */
export function managementRoutes(service: ManagementService): Routes {
  return api => {
    addHostSettingsGet(api, service, {
      path: '/hosts/:id/management-network',
      tags,
      response: ManagementNetwork,
      get: { operationId: 'getManagementNetwork', summary: 'Get the management network of a host' },
    })

    api.put(
      '/hosts/:id/management-network',
      {
        schema: {
          operationId: 'setManagementNetwork',
          tags,
          summary: 'Change the management network of a host; it reverts automatically unless the change is confirmed',
          params: IdParams,
          body: ManagementNetworkUpdate,
          response: { 202: Change },
        },
        config: { permission: 'settings:write', audit: 'host.change-network' },
      },
      async (request, reply) => {
        const { id } = request.params
        requireIfMatch(request, (await service.get(id)).revision)
        const { config, confirmWithinSeconds } = request.body
        const requestor = { name: request.principal?.name ?? 'unknown' }
        const change = await service.change(id, config, confirmWithinSeconds, requestor)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    )
  }
}
