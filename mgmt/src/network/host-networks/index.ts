import type { ConfirmedFeature, FeatureContext, Ports } from '../../feature.ts'
import { createOvsHostNetworks } from './host-network.driver.ovs.ts'
import { createSimHostNetworks } from './host-network.driver.sim.ts'
import { hostNetworkRestorer } from './host-network.restore.ts'
import { hostNetworkRoutes } from './host-network.routes.ts'
import { createHostNetworkService, type HostNetworkService } from './host-network.service.ts'

export function hostNetworksFeature(
  { core, config, sim }: FeatureContext,
  ports: Ports,
): ConfirmedFeature<HostNetworkService> {
  const driver = sim
    ? createSimHostNetworks(hostId => ports.hosts.get(hostId).host.state.addresses)
    : // The script of the management uplink reads the same variable.
      createOvsHostNetworks({ managementBridge: config.uplinkBridge, interfacesDir: process.env.SYS_CLASS_NET })
  const service = createHostNetworkService(core, driver, ports)
  return {
    service,
    routes: [hostNetworkRoutes(service)],
    background: { 'host networks': service },
    restorers: [hostNetworkRestorer(service, () => ports.changes)],
    executor: service.executor,
    supportData: { 'host-networks': async () => (await service.get()).overview },
  }
}
