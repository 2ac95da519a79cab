import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxInstallationDriver } from './installation.driver.linux.ts'
import { createSimInstallationDriver } from './installation.driver.sim.ts'
import { installationRoutes } from './installation.routes.ts'
import { createInstallationService, type InstallationService } from './installation.service.ts'

export function installationFeature(context: FeatureContext, { hosts }: Ports): Feature<InstallationService> {
  const { core, config, version, sim } = context
  const driver = sim
    ? createSimInstallationDriver({
        live: config.sim.live,
        version,
        stepMs: 10,
        midway: signal => sim.released('installation', signal),
      })
    : createLinuxInstallationDriver({ directory: join(config.runDir, 'installation') })
  const service = createInstallationService(core, driver, hosts)
  return { service, routes: [installationRoutes(service)] }
}
