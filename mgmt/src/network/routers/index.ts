import { resourceRoutes } from '../../core/kinds/resource.routes.ts'
import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import type { NetworkService } from '../network.service.ts'
import { RouterCreate, RouterUpdate } from './request.schema.ts'
import { createOvsRouters } from './router.driver.ovs.ts'
import { createSimRouters } from './router.driver.sim.ts'
import type { RoutingPort } from './router.port.ts'
import { Router } from './router.schema.ts'
import { createRouterService } from './router.service.ts'
import { createRoutingService } from './routing.service.ts'

/** Routers and their load balancers. `networks` writes them to OVN, together with the overlay networks. */
export function routersFeature(
  { core, config, sim }: FeatureContext,
  ports: Ports,
  networks: NetworkService,
): Feature<RoutingPort & { list(): Promise<Router[]> }> {
  const driver = sim ? createSimRouters() : createOvsRouters()
  const routing = createRoutingService(core, { driver, networks, managementBridge: config.uplinkBridge }, ports)
  const routers = createRouterService(core, routing, networks, ports)
  const list = async () => await routers.view(await routers.list())
  return {
    service: { ...routing, list },
    routes: [resourceRoutes(routers, { item: Router, create: RouterCreate, update: RouterUpdate })],
    background: { routers: routing },
    supportData: { routers: list },
  }
}
