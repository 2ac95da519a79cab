import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxDiskDriver } from './disk.driver.linux.ts'
import { diskRoutes } from './disk.routes.ts'
import { createDiskService, type DiskService } from './disk.service.ts'

export { createSimDisks } from './disk.driver.sim.ts'

export function disksFeature({ core, sim }: FeatureContext, ports: Ports): Feature<DiskService> {
  const service = createDiskService(core, sim?.disks ?? createLinuxDiskDriver(), ports)
  return {
    service,
    routes: [diskRoutes(service)],
    supportData: { disks: hostId => service.list(hostId) },
  }
}
