import { etagOf, requireIfMatch } from '../core/api/etag.ts'
import type { Routes } from '../core/api/http.ts'
import { ProxySettings, ProxyUpdate } from './proxy.schema.ts'
import type { ProxyService } from './proxy.service.ts'

const tags = ['settings']

export function proxyRoutes(proxy: ProxyService): Routes {
  return api => {
    api.get(
      '/settings/proxy',
      {
        schema: {
          operationId: 'getProxySettings',
          tags,
          summary: 'Get the HTTP proxy for downloads',
          response: { 200: ProxySettings },
        },
        config: { permission: 'settings:read' },
      },
      async (_, reply) => {
        const { settings, revision } = await proxy.get()
        reply.header('etag', etagOf(revision))
        return settings
      },
    )

    api.put(
      '/settings/proxy',
      {
        schema: {
          operationId: 'setProxySettings',
          tags,
          summary: 'Change the HTTP proxy for downloads',
          description: 'All hosts of a cluster use it for images, OVAs, checksum lists, updates and notifications.',
          body: ProxyUpdate,
          response: { 200: ProxySettings },
        },
        config: { permission: 'settings:write', audit: 'settings.proxy' },
      },
      async request => {
        const { revision } = await proxy.get()
        requireIfMatch(request, revision)
        return await proxy.change(request.body, revision)
      },
    )
  }
}
