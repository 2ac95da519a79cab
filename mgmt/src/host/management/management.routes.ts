import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addHostSettingsGet } from '../../core/api/settings.routes.ts'
import { Change } from '../changes/change.schema.ts'
import { ManagementNetwork, ManagementNetworkUpdate } from './management.schema.ts'
import type { ManagementService } from './management.service.ts'

/** `/hosts/{id}/management-network`: the network configuration of the host itself. */
export function managementRoutes(service: ManagementService): Routes {
  return api => {
    const { route } = operationsOf(api, 'hosts')

    addHostSettingsGet(api, service, {
      path: '/hosts/:id/management-network',
      tag: 'hosts',
      response: ManagementNetwork,
      get: { operationId: 'getManagementNetwork', summary: 'Get the management network of a host' },
    })

    route('PUT /hosts/:id/management-network', {
      operationId: 'setManagementNetwork',
      summary: 'Change the management network of a host; it reverts automatically unless the change is confirmed',
      body: ManagementNetworkUpdate,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.change-network',
      run: async ({ id, body, by, ifMatch, reply }) => {
        ifMatch((await service.get(id)).revision)
        const { config, confirmWithinSeconds } = body
        const change = await service.change(id, config, confirmWithinSeconds, by)
        reply.code(202)
        reply.header('location', `/api/v1/changes/${change.id}`)
        return change
      },
    })
  }
}
