import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import { kindRestorer } from '../../core/restore/kind-restorer.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import type { NetworkService } from '../network.service.ts'
import { RouterCreate, RouterUpdate } from './request.schema.ts'
import { createOvsRouters } from './router.driver.ovs.ts'
import { createSimRouters } from './router.driver.sim.ts'
import type { RoutingPort } from './router.port.ts'
import { adaptRouter, vpnRestorer } from './router.restore.ts'
import { Router } from './router.schema.ts'
import { createRouterService } from './router.service.ts'
import { createRoutingService } from './routing.service.ts'
import { VpnCreate, VpnUpdate } from './vpn/request.schema.ts'
import { createSimVpns } from './vpn/vpn.driver.sim.ts'
import { createWireguardVpns } from './vpn/vpn.driver.wireguard.ts'
import { Vpn } from './vpn/vpn.schema.ts'
import { createVpnService } from './vpn/vpn.service.ts'

/** Routers with their load balancers and VPNs. `networks` writes them to OVN, together with the overlay networks. */
export function routersFeature(
  { core, config, sim }: FeatureContext,
  ports: Ports,
  networks: NetworkService,
): Feature<RoutingPort & { list(): Promise<Router[]> }> {
  const driver = sim ? createSimRouters() : createOvsRouters()
  const vpnDriver = sim ? createSimVpns() : createWireguardVpns(config.runDir)
  const routing = createRoutingService(
    core,
    { driver, vpnDriver, networks, managementBridge: config.uplinkBridge },
    ports,
  )
  const routers = createRouterService(core, routing, networks, ports)
  const vpns = createVpnService(core, routing, vpnDriver)
  const list = async () => await routers.view(await routers.list())
  return {
    service: { ...routing, list },
    restorers: [kindRestorer(routers, { adapt: adaptRouter }), vpnRestorer(vpns)],
    routes: [
      resourceRoutes(routers, {
        item: Router,
        create: RouterCreate,
        update: RouterUpdate,
        sites: 'open',
        previewsDeletion: true,
      }),
      resourceRoutes(vpns, { item: Vpn, create: VpnCreate, update: VpnUpdate, sites: 'open' }),
    ],
    background: { routers: routing },
    supportData: { routers: list, vpns: async () => await vpns.view(await vpns.list()) },
  }
}
