import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { hostHealthRoutes } from './health.routes.ts'
import { createLinuxSupportDriver } from './support.driver.linux.ts'
import { createSimSupportDriver } from './support.driver.sim.ts'
import { supportRoutes } from './support.routes.ts'
import { createSupportService, type SupportService } from './support.service.ts'

export function supportFeature({ core, config, sim, health }: FeatureContext, ports: Ports): Feature<SupportService> {
  const directory = join(config.stateDir, 'support')
  const driver = sim ? createSimSupportDriver({ directory, stepMs: 40 }) : createLinuxSupportDriver({ directory })
  const service = createSupportService(core, driver, ports.hosts, () => ports.supportData)
  return {
    service,
    routes: [supportRoutes(service), hostHealthRoutes(ports.hosts, health)],
    background: { 'support bundles': service },
    supportData: { tasks: () => core.tasks.list({ limit: 200 }).items, health },
  }
}
