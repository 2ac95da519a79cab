import type { Feature, FeatureContext, Ports } from '../../feature.ts'
import { alertRoutes } from './alert.routes.ts'
import { type AlertService, createAlertService } from './alert.service.ts'
import { alertStore } from './alert.store.ts'
import { alertRulesFeature } from './custom/index.ts'
import { createObserver } from './observer.ts'
import { stoppedHosts } from './stopped-hosts.ts'

const TIMES = { everyMs: 15_000, scale: 1 }
/** Tests do not wait for minutes. */
const SIM_TIMES = { everyMs: 1_000, scale: 0.05 }

export function alertsFeature({ core, config, sim, health }: FeatureContext, ports: Ports): Feature<AlertService> {
  const times = sim && !config.sim.realIntervals ? SIM_TIMES : TIMES
  const store = alertStore(core, () => core.events.resource('settings', 'alerts', 'updated'))
  const stopped = stoppedHosts(core.store, core.hostId)
  const observer = createObserver(core, ports.monitoring, { health, stopped, scale: times.scale })
  const isInCluster = async () => (await ports.monitoring.cluster()).id !== null
  const history = () => ports.alertHistory
  const service = createAlertService(core, { store, observer, stopped, history, isInCluster }, times)
  const rules = alertRulesFeature(core)
  return {
    service,
    restorers: rules.restorers,
    routes: [alertRoutes(service), ...rules.routes],
    background: { alerts: service },
    supportData: { alerts: () => service.list() },
  }
}
