import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addHostSettingsGet } from '../../core/api/settings.routes.ts'
import { Change } from '../changes/change.schema.ts'
import { Firewall, FirewallUpdate } from './firewall.schema.ts'
import type { FirewallService } from './firewall.service.ts'

/** `/hosts/{id}/firewall`: the management firewall of a host. */
export function firewallRoutes(service: FirewallService): Routes {
  return api => {
    const { route } = operationsOf(api, 'hosts')

    addHostSettingsGet(api, service, {
      path: '/hosts/:id/firewall',
      tag: 'hosts',
      response: Firewall,
      get: { operationId: 'getHostFirewall', summary: 'Get the management firewall of a host' },
    })

    route('PUT /hosts/:id/firewall', {
      operationId: 'setHostFirewall',
      summary: 'Change the management firewall of a host; it reverts automatically unless the change is confirmed',
      body: FirewallUpdate,
      response: { 202: Change },
      ifMatch: 'required',
      sets: ['Location'],
      permission: 'settings:write',
      sites: 'open',
      audit: 'host.change-firewall',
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
