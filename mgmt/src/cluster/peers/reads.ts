import type { FastifyInstance, FastifyReply, FastifyRequest, RouteOptions } from 'fastify'
import { may, type Permission } from '../../core/api/permissions.ts'
import { type ForwardedBy, markForwarded } from '../../core/http/forwarded.ts'

/** The parts of a response to a GET of one resource. */
export interface ReadResource {
  readonly headers: Record<string, string>
  readonly body: unknown
}

/** Resolves with undefined when a real request has to be used. */
export type Read = (path: string, by: ForwardedBy) => Promise<ReadResource | undefined>

const ONE = /^\/api\/v1\/([a-z]+)\/([0-9a-f-]{36})$/

/** True for a path whose response depends only on the user. */
export const isOne = (path: string): boolean => ONE.test(path)

/**
 * Reads single resources with the handlers of their routes, without the hooks and streams of a request. Call this
 * before the routes are registered. A handler that needs more than it gets here throws, which is harmless because
 * reading changes nothing.
 */
export function collectReads(app: FastifyInstance): Read {
  const routes = new Map<string, { permission: Permission; handler: RouteOptions['handler'] }>()
  app.addHook('onRoute', ({ method, url, config, handler }) => {
    const [, kind] = /^\/api\/v1\/([a-z]+)\/:id$/.exec(url) ?? []
    if (kind === undefined || method !== 'GET' || config?.permission === undefined || config.audit !== undefined) return
    routes.set(kind, { permission: config.permission, handler })
  })
  return async (path, by) => {
    const [, kind = '', id = ''] = ONE.exec(path) ?? []
    const route = routes.get(kind)
    if (route === undefined || !may(by.principal.role, route.permission)) return undefined
    const headers: Record<string, string> = {}
    const raw = {}
    markForwarded(raw, by)
    const request = { raw, id: by.requestId, params: { id }, query: {}, headers: {}, principal: by.principal }
    const reply = {
      header(name: string, value: string) {
        headers[name] = value
        return reply
      },
    }
    try {
      const body: unknown = await route.handler.call(
        app,
        request as unknown as FastifyRequest,
        reply as unknown as FastifyReply,
      )
      return body === undefined ? undefined : { headers, body }
    } catch {
      return undefined
    }
  }
}
