import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { createMetering } from './metering.ts'
import { createMeters } from './meters.ts'
import { quotaRoutes } from './quota.routes.ts'
import { createQuotaService } from './quota.service.ts'
import { usageRoutes } from './usage.routes.ts'
import { createUsageService, type UsageService } from './usage.service.ts'

export function usageFeature({ core }: FeatureContext, ports: Ports): Feature<UsageService> {
  const quotas = createQuotaService(core)
  const meters = createMeters(core, () => ports.guests.runningVms())
  const service = createUsageService(core, meters)
  return {
    service,
    routes: [quotaRoutes(quotas), usageRoutes(service)],
    background: { metering: createMetering(core, meters, quotas.removeOrphans) },
  }
}
