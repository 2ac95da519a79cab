import type { Feature, FeatureContext } from '../feature.ts'
import { proxyRoutes } from './proxy.routes.ts'
import { createProxyService, type ProxyService } from './proxy.service.ts'

export function proxyFeature({ core }: FeatureContext): Feature<ProxyService> {
  const service = createProxyService(core)
  return {
    service,
    routes: [proxyRoutes(service)],
    supportData: {
      async proxy() {
        const { url, exceptions, hasPassword } = (await service.get()).settings
        return { url, exceptions, hasPassword }
      },
    },
  }
}
