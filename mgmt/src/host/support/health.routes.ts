import type { Routes } from '../../core/api/http.ts'
import { operationsOf } from '../../core/api/operations.ts'
import { HealthReport } from '../health/health.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'

/** `GET /hosts/{id}/health`. Its errors are those of the journal, and need the same permission. */
export const hostHealthRoutes =
  (hosts: HostPort, report: () => Promise<HealthReport>): Routes =>
  api => {
    const { route } = operationsOf(api, 'support')

    route('GET /hosts/:id/health', {
      operationId: 'getHostHealth',
      summary: 'Get the health checks and the background work of a host',
      response: HealthReport,
      permission: 'logs:read',
      sites: 'open',
      run: async ({ id }) => {
        requireHost(hosts, id)
        return await report()
      },
    })
  }
