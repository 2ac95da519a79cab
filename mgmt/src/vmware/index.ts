import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { assessmentRoutes } from './assessment/assessment.routes.ts'
import { createAssessmentService } from './assessment/assessment.service.ts'
import { mappingRoutes } from './mapping/mapping.routes.ts'
import { createMappingService, type MappingService } from './mapping/mapping.service.ts'
import { createSimSourceDriver } from './sources/source.driver.sim.ts'
import { createVsphereDriver } from './sources/source.driver.vsphere.ts'
import { sourceRoutes } from './sources/source.routes.ts'
import { createSourceService, type SourceService } from './sources/source.service.ts'
import { createWaves, type Waves } from './waves/index.ts'

/** Imports from vCenter and ESXi. */
export function vmwareFeature(
  context: FeatureContext,
  ports: Ports,
): Feature<{ sources: SourceService; mappings: MappingService; waves: Waves }> {
  const { core, sim, hostName } = context
  const sources = createSourceService(core, sim ? createSimSourceDriver() : createVsphereDriver(), hostName)
  const mappings = createMappingService(core, sources, ports)
  const assessments = createAssessmentService(sources, mappings, ports)
  const waves = createWaves(context, ports, { sources, mapping: mappings })
  return {
    service: { sources, mappings, waves },
    routes: [...sourceRoutes(sources), assessmentRoutes(assessments), mappingRoutes(mappings), waves.routes],
    background: { 'vmware-sources': { start: async () => {}, close: sources.close }, 'import-waves': waves.scheduler },
    supportData: { 'vmware-sources': async () => await sources.view(await sources.list()), 'import-waves': waves.list },
  }
}
