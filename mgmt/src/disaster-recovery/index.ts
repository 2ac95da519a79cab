import type { FeatureContext, Ports } from '../feature.ts'
import { recoveryPlansFeature } from './recovery-plans/index.ts'
import { replicationFeature } from './replication/index.ts'
import { standbysFeature } from './standby/index.ts'
import { standbyStates } from './standby/standby.store.ts'

/** Standby VMs, the replication that feeds them, and the plans that fail over to them. */
export function disasterRecoveryFeatures(feature: FeatureContext, ports: Ports) {
  const workers = feature.core.workers.group()
  const core = { ...feature.core, workers }
  const states = standbyStates(core)
  const context = { core, ports, vms: ports.recoverableVms, standbys: states }
  const standbys = standbysFeature(context, ports)
  const replication = replicationFeature(feature, context, {
    removeStandby: standbys.service.remove,
    requireSuperseded: (vmId, siteId) => ports.recovery.requireSuperseded(vmId, siteId),
  })
  return {
    standbyStates: {
      service: states,
      routes: [],
      background: { 'standby states': { start: () => states.load(workers.signal), close: workers.close } },
    },
    standbys,
    replication,
    recoveryPlans: recoveryPlansFeature(feature, context, {
      standbys: standbys.service,
      replication: replication.service,
    }),
  }
}
