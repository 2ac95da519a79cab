import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { isSystemStopping } from '../../system/systemd/systemctl.ts'
import { failoverRoutes } from './failover.routes.ts'
import { SIM_TIMES, TIMES } from './failover.rules.ts'
import { createFailoverService, type FailoverService } from './failover.service.ts'
import { createGuard } from './guard.driver.linux.ts'
import { createSimGuard } from './guard.driver.sim.ts'

export function failoverFeature({ core, config, sim, local }: FeatureContext, ports: Ports): Feature<FailoverService> {
  const service = createFailoverService(core, {
    guard: sim ? createSimGuard() : createGuard(config.runDir),
    times: sim ? SIM_TIMES : TIMES,
    vms: () => ports.failover,
    generation: () => local.current?.membership.generation,
    cluster: () => ports.cluster.get(),
    // A simulated host ends with its service.
    isHostStopping: sim ? async () => true : isSystemStopping,
    peers: () => ports.peers,
    stopLeading() {
      local.mayLead = false
    },
  })
  return {
    service,
    routes: [failoverRoutes(service)],
    background: { 'high availability': service },
    supportData: { 'high-availability': () => service.get() },
  }
}
