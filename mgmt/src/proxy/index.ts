import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import type { Feature, FeatureContext } from '../feature.ts'
import { proxyRoutes } from './proxy.routes.ts'
import { ProxySettings } from './proxy.schema.ts'
import { createProxyService, type ProxyService } from './proxy.service.ts'

export function proxyFeature({ core }: FeatureContext): Feature<ProxyService> {
  const service = createProxyService(core)
  return {
    service,
    routes: [proxyRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'proxy',
        title: 'HTTP proxy',
        scope: 'installation',
        schema: ProxySettings,
        read: () => service.get().then(ifSaved),
        secretLabel: ({ hasPassword, user, url }) => hasPassword && `Password of ${user} at ${url}`,
        write: (saved, { secret }) => service.change({ ...saved, password: secret }, NEVER_SAVED),
      }),
    ],
    supportData: {
      async proxy() {
        const { url, exceptions, hasPassword } = (await service.get()).settings
        return { url, exceptions, hasPassword }
      },
    },
  }
}
