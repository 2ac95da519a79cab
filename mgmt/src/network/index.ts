import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { createOvsNetworks } from './network.driver.ovs.ts'
import { networkRestorer } from './network.restore.ts'
import { networkRoutes } from './network.routes.ts'
import { createNetworkService, type NetworkService } from './network.service.ts'
import { createOvnOverlay } from './overlay/overlay.driver.ovn.ts'
import { createSimOverlay } from './overlay/overlay.driver.sim.ts'

export { createSimNetworks } from './network.driver.sim.ts'

export function networksFeature({ core, config, sim }: FeatureContext, ports: Ports): Feature<NetworkService> {
  const { uplinkBridge, runDir, stateDir } = config
  const dhcpDir = join(runDir, 'dhcp')
  const driver = sim?.networks ?? createOvsNetworks({ uplinkBridge, dhcpDir, leaseDir: join(stateDir, 'dhcp') })
  const overlay = sim ? createSimOverlay() : createOvnOverlay({ stateDir, runDir, dhcpDir })
  const service = createNetworkService(core, { networks: driver, overlay }, ports)
  return {
    service,
    routes: [networkRoutes(service)],
    restorers: [networkRestorer(core, service)],
    background: { networks: service },
    withoutHost: { networks: service.ofUnreachableHost },
    checks: { networks: () => driver.check() },
    supportData: { networks: () => service.list() },
  }
}
