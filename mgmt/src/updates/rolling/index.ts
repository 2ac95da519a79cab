import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { rollingChecks } from './rolling.check.ts'
import { ownHost } from './rolling.host.ts'
import { rollingRoutes } from './rolling.routes.ts'
import { createRollingService, type RollingService } from './rolling.service.ts'
import { planStore } from './rolling.store.ts'
import { createRollingWorker } from './rolling.worker.ts'

/** Simulated hosts restart within seconds. */
const SIM_POLL_MS = 500

export function rollingRestartFeature(context: FeatureContext, ports: Ports): Feature<RollingService> {
  const plans = planStore(context.core.store)
  const worker = createRollingWorker(context, ports, plans, ownHost(context, ports), context.sim && SIM_POLL_MS)
  const service = createRollingService(context.core, plans, rollingChecks(context, ports), worker)
  return { service, routes: [rollingRoutes(service)], background: { 'restart of all hosts': service } }
}
