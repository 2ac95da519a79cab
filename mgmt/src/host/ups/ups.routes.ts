import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { HostUps, UpsUpdate } from './ups.schema.ts'
import type { UpsService } from './ups.service.ts'

/** `/hosts/{id}/ups`: the uninterruptible power supplies that a host follows. */
export const upsRoutes =
  (service: UpsService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/ups',
      tag: 'hosts',
      response: HostUps,
      body: UpsUpdate,
      get: { operationId: 'getHostUps', summary: 'Get the UPS settings of a host, and the status of each UPS' },
      put: { operationId: 'setHostUps', summary: 'Set the UPS of a host, and when its VMs shut down' },
      sites: 'open',
      audit: 'host.set-ups',
    })
  }
