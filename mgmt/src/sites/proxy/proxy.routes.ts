import type { Routes } from '../../core/api/http.ts'
import type { Forward } from './forward.ts'

const BASE = '/sites/:id/api'

/** The API of another site. That site validates the requests, and decides on dry runs and repetitions. */
export const proxyRoutes =
  (handler: Forward): Routes =>
  api => {
    const config = { permission: 'hosts:read', idempotent: false, dryRun: true, isProxy: true } as const
    api.removeAllContentTypeParsers()
    api.addContentTypeParser('*', (_request, _payload, done) => done(null))

    for (const url of [BASE, `${BASE}/*`]) api.route({ method: ['GET', 'HEAD'], url, config, handler })
    api.route({
      method: ['POST', 'PUT', 'PATCH', 'DELETE'],
      url: `${BASE}/*`,
      config: { ...config, audit: 'site.request' },
      handler,
    })
    // Under this name, the audit log leaves out the chunks that succeed.
    api.patch(`${BASE}/uploads/:upload`, { config: { ...config, audit: 'upload.append' } }, handler)
    // The other site completes the handshake, so the handler of the WebSocket is never reached.
    api.get(
      `${BASE}/vms/:vm/console/:type`,
      { websocket: true, config: { ...config, audit: 'site.console' }, preHandler: handler },
      socket => socket.close(),
    )
  }
