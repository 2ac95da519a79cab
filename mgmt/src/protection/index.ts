import type { Feature, FeatureContext } from '../feature.ts'
import { unsafeDefaultRoutes } from './earlier/defaults.routes.ts'
import { createUnsafeDefaults } from './earlier/defaults.service.ts'
import { createProtectionService, type ProtectionService } from './protection.service.ts'

export function protectionsFeature({ core, sim }: FeatureContext): Feature<ProtectionService> {
  const service = createProtectionService(core, { isStrict: sim !== undefined })
  const defaults = createUnsafeDefaults(core, service.world)
  return {
    service,
    routes: [unsafeDefaultRoutes(defaults)],
    background: { protections: service, 'earlier defaults': defaults },
  }
}
