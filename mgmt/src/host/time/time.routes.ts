import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { HostTime, TimeConfig, TimeZones } from './time.schema.ts'
import type { TimeService } from './time.service.ts'

/** `/hosts/{id}/time`: time zone and time servers of a host. */
export const timeRoutes =
  (service: TimeService): Routes =>
  api => {
    const { route } = operationsOf(api, 'hosts')

    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/time',
      tag: 'hosts',
      response: HostTime,
      body: TimeConfig,
      get: { operationId: 'getHostTime', summary: 'Get the time zone, time servers and clock status of a host' },
      put: { operationId: 'setHostTime', summary: 'Set the time zone and time servers of a host' },
      sites: 'open',
      audit: 'host.set-time',
    })

    route('GET /hosts/:id/time-zones', {
      operationId: 'listTimeZones',
      summary: 'List the time zones available on a host',
      response: TimeZones,
      permission: 'hosts:read',
      sites: 'open',
      run: async ({ id }) => ({ items: await service.zones(id) }),
    })
  }
