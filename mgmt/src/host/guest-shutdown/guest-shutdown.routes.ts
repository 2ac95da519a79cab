import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { GuestShutdown } from './guest-shutdown.schema.ts'
import type { GuestShutdownService } from './guest-shutdown.service.ts'

/** `/hosts/{id}/guest-shutdown`: how long virtual machines may take to shut down with their host. */
export const guestShutdownRoutes =
  (service: GuestShutdownService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/guest-shutdown',
      tag: 'hosts',
      response: GuestShutdown,
      body: GuestShutdown,
      get: {
        operationId: 'getHostGuestShutdown',
        summary: 'Get the shutdown timeout of the virtual machines of a host',
      },
      put: {
        operationId: 'setHostGuestShutdown',
        summary: 'Set the shutdown timeout of the virtual machines of a host',
      },
      sites: 'open',
      audit: 'host.set-guest-shutdown',
    })
  }
