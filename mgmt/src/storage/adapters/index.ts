import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxAdapterDriver } from './adapter.driver.linux.ts'
import { createSimAdapterDriver } from './adapter.driver.sim.ts'
import { adapterRoutes } from './adapter.routes.ts'
import { type AdapterService, createAdapterService } from './adapter.service.ts'

export function storageAdaptersFeature({ core, sim }: FeatureContext, ports: Ports): Feature<AdapterService> {
  const service = createAdapterService(core, sim ? createSimAdapterDriver() : createLinuxAdapterDriver(), ports)
  return { service, routes: [adapterRoutes(service)], background: { storageAdapters: service } }
}
