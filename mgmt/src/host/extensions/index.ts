import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { createLinuxExtensionDriver } from './extension.driver.linux.ts'
import { createSimExtensionDriver } from './extension.driver.sim.ts'
import { extensionPeers } from './extension.peers.ts'
import { extensionRoutes } from './extension.routes.ts'
import { createExtensionService, type ExtensionService } from './extension.service.ts'

export function extensionsFeature(
  { core, config, sim, version }: FeatureContext,
  ports: Ports,
): Feature<ExtensionService> {
  const directory = join(config.stateDir, 'extensions')
  const driver = sim
    ? createSimExtensionDriver({
        directory,
        version: version.replace('+', '.'),
        hostIds: sim.hostIds,
        stepMs: 500,
        chaosPercent: sim.chaosPercent,
      })
    : createLinuxExtensionDriver({ directory })
  const service = createExtensionService(
    core,
    driver,
    ports.hosts,
    () => ports.updates.keys,
    extensionPeers(() => ports.peers),
  )
  return { service, routes: [extensionRoutes(service)], supportData: { extensions: service.list } }
}
