import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { linuxFunctions } from './functions.driver.ts'
import { createFunctionsService } from './functions.service.ts'
import { createLinuxInventoryDriver } from './inventory.driver.linux.ts'
import { createSimInventoryDriver } from './inventory.driver.sim.ts'
import { inventoryRoutes } from './inventory.routes.ts'
import { createInventoryService, type InventoryService } from './inventory.service.ts'

export function hardwareFeature({ core, sim }: FeatureContext, { hosts }: Ports): Feature<InventoryService> {
  const simulated = sim && createSimInventoryDriver(sim)
  const service = createInventoryService(simulated ?? createLinuxInventoryDriver(), hosts)
  const functions = createFunctionsService(core, simulated ?? linuxFunctions, hosts)
  return {
    service,
    routes: [inventoryRoutes(service, functions)],
    background: { 'virtual functions': functions },
    supportData: { hardware: hostId => service.get(hostId) },
  }
}
