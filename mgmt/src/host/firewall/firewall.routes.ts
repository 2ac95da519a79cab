import { IdParams } from '../../core/api/common.schema.ts'
import { requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsGet } from '../../core/api/settings.routes.ts'
import { Change } from '../changes/change.schema.ts'
import { Firewall, FirewallUpdate } from './firewall.schema.ts'
import type { FirewallService } from './firewall.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/firewall`: the management firewall of a host. */
export function firewallRoutes(service: FirewallService): Routes {
  return api => {
    addHostSettingsGet(api, service, {
      path: '/hosts/:id/firewall',
      tags,
      response: Firewall,
      get: { operationId: 'getHostFirewall', summary: 'Get the management firewall of a host' },
    })

    api.put(
      '/hosts/:id/firewall',
      {
        schema: {
          operationId: 'setHostFirewall',
          tags,
          summary: 'Change the management firewall of a host; it reverts automatically unless the change is confirmed',
          params: IdParams,
          body: FirewallUpdate,
          response: { 202: Change },
        },
        config: { permission: 'settings:write', audit: 'host.change-firewall' },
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
