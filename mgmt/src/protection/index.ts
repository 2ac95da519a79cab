import type { Feature, FeatureContext } from '../feature.ts'
import { createProtectionService, type ProtectionService } from './protection.service.ts'

export function protectionsFeature({ core, sim }: FeatureContext): Feature<ProtectionService> {
  const service = createProtectionService(core, { isStrict: sim !== undefined })
  return { service, routes: [], background: { protections: service } }
}
