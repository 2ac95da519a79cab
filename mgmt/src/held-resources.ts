import type { HeldResources } from './access/index.ts'
import type { FeatureContext } from './feature.ts'
import type { Features } from './features.ts'

/** What access control has to know beyond the shared store. */
export function heldResources({ tasks }: FeatureContext['core'], features: Features): HeldResources {
  const [hosts, { peers }] = [features.hosts.service, features.cluster.service]
  return {
    task: tasks.get,
    export: features.storage.service.exports.get,
    backup: (targetId, backupId) => features.backups.service.findBackup({ targetId, backupId }),
    layers: volumeId => features.storage.service.layers.list(volumeId),
    returningVms: name => features.recoveryPlans.service.returningVms(name),
    hostNames: () => [...hosts.hostIds().map(id => hosts.hostName(id)), ...peers.hostIds().map(peers.hostName)],
  }
}
