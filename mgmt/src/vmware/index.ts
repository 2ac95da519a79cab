import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { createSimSourceDriver } from './sources/source.driver.sim.ts'
import { createVsphereDriver } from './sources/source.driver.vsphere.ts'
import { sourceRoutes } from './sources/source.routes.ts'
import { createSourceService } from './sources/source.service.ts'

/** Imports from vCenter and ESXi. */
export function vmwareFeature(context: FeatureContext, _ports: Ports): Feature {
  const { core, sim, hostName } = context
  const sources = createSourceService(core, sim ? createSimSourceDriver() : createVsphereDriver(), hostName)
  return {
    service: sources,
    routes: [...sourceRoutes(sources)],
    background: { 'vmware-sources': { start: async () => {}, close: sources.close } },
    supportData: { 'vmware-sources': async () => await sources.view(await sources.list()) },
  }
}
