import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { download } from './download.ts'
import { loadUpdateKeys } from './key.ts'
import { createLinuxUpdateDriver } from './update.driver.linux.ts'
import { updateRoutes } from './update.routes.ts'
import { createUpdateService, type UpdateService } from './update.service.ts'

export { createSimUpdateDriver } from './update.driver.sim.ts'

/** systemd's names of architectures by Node's. */
const ARCHITECTURES: Record<string, string> = { x64: 'x86-64', arm64: 'arm64' }

export async function updatesFeature(
  { core, config, sim, levels }: FeatureContext,
  ports: Ports,
): Promise<Feature<UpdateService>> {
  const driver = sim?.updates ?? createLinuxUpdateDriver({ directory: join(config.stateDir, 'update') })
  const service = createUpdateService(core, driver, ports.hosts, {
    keys: await loadUpdateKeys(config, core.log),
    architecture: ARCHITECTURES[process.arch] ?? process.arch,
    confirmed: levels.confirmed,
    extensions: () => ports.extensions,
    download: (url, signal) => download(url, signal, ports.proxy),
  })
  return { service, routes: [updateRoutes(service)], background: { updates: service } }
}
