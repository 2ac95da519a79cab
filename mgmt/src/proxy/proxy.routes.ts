import type { Routes } from '../core/api/http.ts'
import { addSettingsRoutes } from '../core/api/settings.routes.ts'
import { ProxySettings, ProxyUpdate } from './proxy.schema.ts'
import type { ProxyService } from './proxy.service.ts'

export function proxyRoutes(proxy: ProxyService): Routes {
  return api => {
    addSettingsRoutes(api, proxy, {
      path: '/settings/proxy',
      tag: 'settings',
      response: ProxySettings,
      body: ProxyUpdate,
      get: { operationId: 'getProxySettings', summary: 'Get the HTTP proxy for downloads' },
      put: {
        operationId: 'setProxySettings',
        summary: 'Change the HTTP proxy for downloads',
        description: 'All hosts of a cluster use it for images, OVAs, checksum lists, updates and notifications.',
      },
      sites: 'open',
      audit: 'settings.proxy',
    })
  }
}
