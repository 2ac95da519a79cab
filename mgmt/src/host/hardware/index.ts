import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { componentHealthReader, type ReadComponentHealth } from './component-health.service.ts'
import { linuxFunctions } from './functions.driver.ts'
import { createFunctionsService } from './functions.service.ts'
import { createLinuxInventoryDriver, linuxComponents } from './inventory.driver.linux.ts'
import { createSimInventoryDriver, simComponents } from './inventory.driver.sim.ts'
import { inventoryRoutes } from './inventory.routes.ts'
import { createInventoryService, type InventoryService } from './inventory.service.ts'

export function hardwareFeature(
  { core, sim }: FeatureContext,
  { hosts }: Ports,
): Feature<InventoryService & { components: ReadComponentHealth }> {
  const simulated = sim && createSimInventoryDriver(sim)
  const service = createInventoryService(simulated ?? createLinuxInventoryDriver(), hosts)
  const functions = createFunctionsService(core, simulated ?? linuxFunctions, hosts)
  const components = componentHealthReader(sim ? simComponents : linuxComponents, hosts)
  return {
    service: Object.assign(service, { components }),
    routes: [inventoryRoutes(service, functions, components)],
    background: { 'virtual functions': functions },
    supportData: { hardware: hostId => service.get(hostId), 'hardware-health': components },
  }
}
