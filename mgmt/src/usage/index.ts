import { DEFAULT_PROJECT_ID } from '../core/api/project-id.ts'
import { ifSaved, NEVER_SAVED, systemSetting } from '../core/api/system-setting.ts'
import { QuotaLimits } from '../core/quotas/quota.schema.ts'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { createMetering } from './metering.ts'
import { createMeters } from './meters.ts'
import { quotaRoutes } from './quota.routes.ts'
import { createQuotaService } from './quota.service.ts'
import { usageRoutes } from './usage.routes.ts'
import { Prices } from './usage.schema.ts'
import { createUsageService, type UsageService } from './usage.service.ts'

export function usageFeature({ core }: FeatureContext, ports: Ports): Feature<UsageService> {
  const quotas = createQuotaService(core)
  const meters = createMeters(core, () => ports.guests.runningVms())
  const service = createUsageService(core, meters)
  return {
    service,
    routes: [quotaRoutes(quotas), usageRoutes(service)],
    systemSettings: [
      systemSetting({
        key: 'prices',
        title: 'Prices',
        scope: 'installation',
        schema: Prices,
        read: () => service.prices().then(({ value, revision }) => ifSaved({ settings: value, revision })),
        write: saved => service.setPrices(saved, { id: '', revision: NEVER_SAVED }),
      }),
      systemSetting({
        key: 'default-quota',
        title: 'Quota of the default project',
        scope: 'installation',
        schema: QuotaLimits,
        async read() {
          const { quota, revision } = await quotas.get(DEFAULT_PROJECT_ID)
          return ifSaved({ settings: quota.config, revision })
        },
        write: saved => quotas.set(DEFAULT_PROJECT_ID, saved, NEVER_SAVED),
      }),
    ],
    background: { metering: createMetering(core, meters, quotas.removeOrphans) },
  }
}
