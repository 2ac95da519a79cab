import type { Routes } from '../../core/api/http.ts'
import { addHostSettingsRoutes } from '../../core/api/settings.routes.ts'
import { Forward, ForwardConfig } from './forward.schema.ts'
import type { ForwardService } from './forward.service.ts'

/** `/hosts/{id}/log-forwarding`: where the journal of a host is sent. */
export const forwardRoutes =
  (service: ForwardService): Routes =>
  api => {
    addHostSettingsRoutes(api, service, {
      path: '/hosts/:id/log-forwarding',
      tag: 'logs',
      response: Forward,
      body: ForwardConfig,
      get: { operationId: 'getLogForwarding', summary: 'Get the log forwarding of a host' },
      permission: 'logs:read',
      put: {
        operationId: 'setLogForwarding',
        summary: 'Forward the journal of a host to a syslog server',
      },
      sites: 'open',
      audit: 'host.forward-logs',
    })
  }
