import { IdParams } from '../../core/api/common.schema.ts'
import { etagOf, requireIfMatch } from '../../core/api/etag.ts'
import type { Routes } from '../../core/api/http.ts'
import { GuestShutdown } from './guest-shutdown.schema.ts'
import type { GuestShutdownService } from './guest-shutdown.service.ts'

const tags = ['hosts']

/** `/hosts/{id}/guest-shutdown`: how long virtual machines may take to shut down with their host. */
export const guestShutdownRoutes =
  (service: GuestShutdownService): Routes =>
  api => {
    api.get(
      '/hosts/:id/guest-shutdown',
      {
        config: { permission: 'hosts:read' },
        schema: {
          operationId: 'getHostGuestShutdown',
          tags,
          summary: 'Get the shutdown timeout of the virtual machines of a host',
          params: IdParams,
          response: { 200: GuestShutdown },
        },
      },
      async (request, reply) => {
        const current = await service.get(request.params.id)
        reply.header('etag', etagOf(current.timeoutSeconds))
        return current
      },
    )

    api.put(
      '/hosts/:id/guest-shutdown',
      {
        config: { permission: 'settings:write', audit: 'host.set-guest-shutdown' },
        schema: {
          operationId: 'setHostGuestShutdown',
          tags,
          summary: 'Set the shutdown timeout of the virtual machines of a host',
          params: IdParams,
          body: GuestShutdown,
          response: { 200: GuestShutdown },
        },
      },
      async request =>
        await service.set(request.params.id, request.body, current => requireIfMatch(request, current.timeoutSeconds)),
    )
  }
