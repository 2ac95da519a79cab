import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { HostTime, TimeConfig, TimeZones } from './time.schema.ts'
import type { TimeService } from './time.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/time`: time zone and time servers of a host. */
export const timeRoutes =
  (service: TimeService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/time',
      tags,
      response: HostTime,
      body: TimeConfig,
      get: { operationId: 'getHostTime', summary: 'Get the time zone, time servers and clock status of a host' },
      put: { operationId: 'setHostTime', summary: 'Set the time zone and time servers of a host' },
      audit: 'host.set-time',
    })

    api.get(
      '/hosts/:id/time-zones',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'listTimeZones',
          tags,
          summary: 'List the time zones available on a host',
          params: IdParams,
          response: { 200: TimeZones },
        },
      },
      async request => ({ items: await service.zones(request.params.id) }),
    )
  }
