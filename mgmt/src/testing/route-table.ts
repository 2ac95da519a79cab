import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import type { FastifyInstance, RouteOptions } from 'fastify'
import { type TestApp, type TestAppOptions, testApp } from './app.ts'

export interface Route {
  /** For example `GET /api/v1/vms/:id`. */
  name: string
  method: string
  url: string
  /** As the feature registered them, before any plugin has changed them. */
  options: RouteOptions
}

/** Starts the application and lists the routes that it registers, except implicit HEAD routes and the proxy to other sites. */
export async function appWithRoutes(options?: TestAppOptions): Promise<TestApp & { routes: Route[] }> {
  const routes: Route[] = []
  // fastify reports each new instance here, before anything is registered on it.
  const listen = (message: unknown) => {
    const { fastify } = message as { fastify: FastifyInstance }
    fastify.addHook('onRoute', route => {
      const { url, config } = route
      if (config?.isProxy) return
      for (const method of [route.method].flat()) {
        if (method !== 'HEAD') routes.push({ name: `${method} ${url}`, method, url, options: { ...route } })
      }
    })
  }
  subscribe('fastify.initialization', listen)
  try {
    return { ...(await testApp(options)), routes }
  } finally {
    unsubscribe('fastify.initialization', listen)
  }
}

/** What each operation declares, with its path as the OpenAPI document writes it. */
export async function declaredOperations() {
  const { routes, close } = await appWithRoutes()
  await close()
  return routes.map(({ method, url, options: { schema, config } }) => ({
    ...schema,
    ...config,
    method,
    path: url.replaceAll(/:(\w+)/g, '{$1}'),
  }))
}

/** The ids of the operations that members of projects can call. */
export const operationsOfMembers = async () =>
  new Set((await declaredOperations()).flatMap(({ members, operationId = '' }) => (members ? operationId : [])))
