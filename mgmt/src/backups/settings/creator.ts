import { projectKind } from '../../access/projects/project.kind.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { NEVER_SAVED } from '../../core/api/system-setting.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import { quotaRecord } from '../../core/quotas/quota.kind.ts'
import type { BackupContext } from '../backup.context.ts'
import type { JobService } from '../jobs/job.service.ts'
import type { Creation } from './report.rules.ts'
import { peerGroupOf } from './restore.rules.ts'
import type { SuppliedSecrets } from './settings.schema.ts'

/** Settings can refer to each other in a circle, so some references are added when all exist. */
export interface Completion {
  lacks: string
  run(): Promise<unknown>
}

export interface Supplied {
  secrets: readonly SuppliedSecrets[]
  by: Requestor
}

/** Creates the settings of one restore, in the order of its plan. */
export function settingsCreator(
  { core, ports: { restorers } }: BackupContext,
  jobs: JobService,
  { secrets, by }: Supplied,
) {
  const projects = openKind(core, projectKind)
  /** Unlike the others, networks get new ids. */
  const newNetworkIds = new Map<string, string>()
  const networkId = (id: string) => newNetworkIds.get(id) ?? id

  return async (creation: Creation, later: (completion: Completion) => void): Promise<unknown> => {
    const { kind, id, name, projectId, config } = creation
    const { url = null, secret = '' } = secrets.find(({ item }) => item === id) ?? {}
    switch (kind) {
      case 'projects': {
        // First, so that a crash leaves no project without its limits.
        if (creation.quota) await openRecords(core.store, quotaRecord).put(id, creation.quota)
        await projects.create({ id, name, config: { ...config, networkIds: [] } })
        const run = () => projects.update(id, { config: { ...config, networkIds: config.networkIds.map(networkId) } })
        if (config.networkIds.length > 0) later({ lacks: 'its shared networks', run })
        return
      }
      case 'networks':
        return newNetworkIds.set(id, (await restorers.networks.create({ name, projectId, config })).id)
      case 'security-groups': {
        const rules = config.rules.filter(rule => peerGroupOf(rule) === null)
        await restorers.securityGroups.create({ id, name, projectId, config: { ...config, rules } })
        const run = () => restorers.securityGroups.update(id, { config })
        if (rules.length < config.rules.length) later({ lacks: 'its rules that name other groups', run })
        return
      }
      case 'routers': {
        const uplink = config.uplink && { ...config.uplink, networkId: networkId(config.uplink.networkId) }
        const networkIds = config.networkIds.map(networkId)
        return await restorers.routers.create({ id, name, config: { ...config, uplink, networkIds } })
      }
      case 'system':
        return await creation.setting.write(config, { secret, by })
      case 'notification-channels':
        return await restorers.channels.create({ id, name, config: { ...config, url, secret } })
      case 'vpns':
        return await restorers.vpns.create({ name, ...config })
      case 'snapshot-schedules':
        return await restorers.snapshotSchedules.set(id, config, NEVER_SAVED)
      case 'folders':
        return await restorers.folders.create({ id, name, projectId, config })
      case 'backup-jobs':
        return await jobs.resources.store.create({ id, name, config })
      case 'users':
        return await restorers.users.restore({ name, ...config })
      case 'placement-rules':
        return await restorers.affinityRules.create({ id, name, config })
      case 'resource-pools':
        return await restorers.resourcePools.create({ id, name, config })
      case 'alert-rules':
        return await restorers.alertRules.create({ id, name, config })
      case 'roles':
        return await restorers.roles.create({ id, name, config })
      case 'user-groups':
        return await restorers.userGroups.create({ id, name, config })
      case 'grants':
        return await restorers.grants.create({ id, name, config })
    }
  }
}
