import { join } from 'node:path'
import type { Feature, FeatureContext, Ports } from '../feature.ts'
import { addressBookOf } from './addresses/book.ts'
import { createOvsIsolation } from './isolation/isolation.driver.ovs.ts'
import { createSimIsolation } from './isolation/isolation.driver.sim.ts'
import { createIsolation, type Isolation } from './isolation/isolation.service.ts'
import { createOvsNetworks } from './network.driver.ovs.ts'
import type { NetworkPort } from './network.port.ts'
import { networkRestorer } from './network.restore.ts'
import { networkRoutes } from './network.routes.ts'
import { createNetworkService, type NetworkService } from './network.service.ts'
import { createOvnOverlay } from './overlay/overlay.driver.ovn.ts'
import { createSimOverlay } from './overlay/overlay.driver.sim.ts'

export { createSimNetworks } from './network.driver.sim.ts'

export type IsolatedNetworks = NetworkService & NetworkPort & { readonly isolation: Isolation }

export function networksFeature({ core, config, sim }: FeatureContext, ports: Ports): Feature<IsolatedNetworks> {
  const { uplinkBridge, runDir, stateDir } = config
  const dhcpDir = join(runDir, 'dhcp')
  const driver = sim?.networks ?? createOvsNetworks({ uplinkBridge, dhcpDir, leaseDir: join(stateDir, 'dhcp') })
  const overlay = sim ? createSimOverlay() : createOvnOverlay({ stateDir, runDir, dhcpDir })
  const networks = createNetworkService(core, { networks: driver, overlay }, ports)
  const isolation = createIsolation(core, sim ? createSimIsolation() : createOvsIsolation(), {
    ...networks,
    uplinkBridge: driver.uplinkBridge,
  })
  const service: IsolatedNetworks = {
    ...networks,
    isolation,
    addressBook: async () => addressBookOf(await isolation.book(), networks),
    checkAddresses(adapter, vm) {
      networks.checkAddresses(adapter, vm)
      isolation.checkAddresses(adapter, vm)
    },
    async awaitConnected(adapters) {
      await Promise.all([networks.awaitConnected(adapters), adapters.length > 0 && isolation.awaitChecked()])
    },
  }
  return {
    service,
    routes: [networkRoutes(service)],
    restorers: [networkRestorer(core, service)],
    background: { networks: service, isolation },
    withoutHost: { networks: service.ofUnreachableHost },
    checks: { networks: () => driver.check() },
    supportData: { networks: () => service.list() },
  }
}
