import { idsByName } from '../../core/kinds/kind-reader.ts'
import type { ConfirmedFeature, FeatureContext, Ports } from '../../feature.ts'
import type { HostDriver } from './host.driver.ts'
import { hostNameExecutor } from './host.name.ts'
import { hostRoutes } from './host.routes.ts'
import { createHostService, type HostService } from './host.service.ts'

export { createLinuxHostDriver } from './host.driver.linux.ts'
export { createSimHostDriver, SIM_HOST_NAMES } from './host.driver.sim.ts'

export function hostsFeature(
  { core }: FeatureContext,
  ports: Ports,
  driver: HostDriver,
): ConfirmedFeature<HostService> {
  const service = createHostService(core, driver, ports)
  return {
    service,
    routes: [hostRoutes(name => idsByName(core.store, 'hosts', name), service, ports)],
    executor: hostNameExecutor(service),
    withoutHost: { hosts: service.ofUnreachableHost },
    background: { hosts: service },
    supportData: { versions: hostId => service.get(hostId).host.state, hosts: () => service.list() },
  }
}
