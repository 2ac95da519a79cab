import { IdParams } from '../../core/api/common.schema.ts'
import type { Routes } from '../../core/api/http.ts'
import { HealthReport } from '../health/health.schema.ts'
import type { HostPort } from '../overview/host.port.ts'
import { requireHost } from '../overview/host.rules.ts'

/** `GET /hosts/{id}/health`. Its errors are those of the journal, and need the same permission. */
export const hostHealthRoutes =
  (hosts: HostPort, report: () => Promise<HealthReport>): Routes =>
  api => {
    api.get(
      '/hosts/:id/health',
      {
        config: { permission: 'logs:read' },
        schema: {
          operationId: 'getHostHealth',
          tags: ['support'],
          summary: 'Get the health checks and the background work of a host',
          params: IdParams,
          response: { 200: HealthReport },
        },
      },
      async ({ params }) => {
        requireHost(hosts, params.id)
        return await report()
      },
    )
  }
