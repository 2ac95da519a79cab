import { projectKind } from '../../access/projects/project.kind.ts'
import { affinityRuleKind } from '../../cluster/affinity/affinity.kind.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openKind } from '../../core/kinds/kind-store.ts'
import { collectionNamed } from '../../core/kinds/registry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { type BackupContext, messageOf } from '../backup.context.ts'
import type { StoredTarget } from '../backup.kind.ts'
import type { JobService } from '../jobs/job.service.ts'
import {
  type Creation,
  type PlannedSetting,
  type Present,
  peerGroupOf,
  planSettings,
  withNeeded,
} from './restore.rules.ts'
import type { SettingsService } from './settings.service.ts'

export type SettingsRestoreService = ReturnType<typeof createSettingsRestoreService>

/** Creates missing settings from a report, through the services that would check a request for them. */
export function createSettingsRestoreService(context: BackupContext, settings: SettingsService, jobs: JobService) {
  const { core, store, ports } = context

  const present = async (): Promise<Present> => {
    const { folders, vms } = await store.inventory()
    return {
      projects: await readKind(core.store, projectKind).list(),
      folders,
      networks: [
        ...(await readKind(core.store, networkKind).list()),
        ...(await readKind(core.store, overlayNetworkKind).list()),
      ],
      groups: await ports.restorers.securityGroups.list(),
      rules: await readKind(core.store, affinityRuleKind).list(),
      jobs: await store.jobs.list(),
      hosts: settings.hostNames(),
      targets: await store.targets.list(),
      vmIds: new Set(vms.map(({ id }) => id)),
    }
  }
  const plan = async (target: StoredTarget, reportId: string) =>
    planSettings(await settings.report(target, reportId), await present())

  const create = (creation: Creation): Promise<unknown> => {
    const { id, name, projectId } = creation
    switch (creation.kind) {
      case 'projects':
        return openKind(core, projectKind).create({ id, name, config: creation.config })
      case 'folders':
        return ports.restorers.folders.create({ id, name, projectId, config: creation.config })
      case 'networks':
        return ports.restorers.networks.create({ name, projectId, config: creation.config })
      case 'security-groups': {
        const rules = creation.config.rules.filter(rule => peerGroupOf(rule) === null)
        return ports.restorers.securityGroups.create({ id, name, projectId, config: { ...creation.config, rules } })
      }
      case 'placement-rules':
        return ports.restorers.affinityRules.create({ id, name, config: creation.config })
      case 'backup-jobs':
        return jobs.resources.store.create({ id, name, config: creation.config })
    }
  }

  /** One that fails does not stop the others, and a second run continues. */
  const createAll = async (items: readonly PlannedSetting[], task: TaskContext) => {
    const failures: string[] = []
    const fail = (message: string) => {
      failures.push(message)
      task.log(message)
    }
    /** Groups may name each other, so they get those rules when all exist. */
    const unlinked: Extract<Creation, { kind: 'security-groups' }>[] = []
    for (const [at, { kind, name, note, creation }] of items.entries()) {
      if (unlinked.length === 0) task.signal.throwIfAborted()
      const what = `${collectionNamed(kind)?.noun} ${name}`
      try {
        if (creation !== undefined) await create(creation)
        if (creation?.kind === 'security-groups' && creation.config.rules.some(peerGroupOf)) unlinked.push(creation)
        task.log(`Created the ${what}${note === null ? '' : `. ${note}`}`)
      } catch (error) {
        fail(`The ${what} was not created: ${messageOf(context, error)}`)
      }
      task.progress(at + 1, items.length)
    }
    for (const { id, name, config } of unlinked)
      await ports.restorers.securityGroups.update(id, { config }).catch(error => {
        fail(`The security group ${name} lacks its rules that name other groups: ${messageOf(context, error)}`)
      })
    const more = failures.length > 1 ? ` The log names ${failures.length - 1} more.` : ''
    if (failures.length > 0) throw new ApiError('illegal_state', `${failures[0]}${more}`)
  }

  return {
    preview: async (target: StoredTarget, reportId: string) =>
      (await plan(target, reportId)).map(({ creation: _, ...item }) => item),

    async restore(target: StoredTarget, reportId: string, ids: string[] | undefined, by: Requestor) {
      const all = await plan(target, reportId)
      for (const id of ids ?? []) {
        const item = all.find(each => each.id === id)
        if (item === undefined) throw new ApiError('invalid_request', `The report has no setting with the id ${id}.`)
        if (item.status === 'blocked') throw new ApiError('illegal_state', `${item.name}: ${item.note}`)
      }
      const items = (ids === undefined ? all : withNeeded(all, ids)).filter(({ status }) => status === 'missing')
      if (items.length === 0) throw new ApiError('illegal_state', 'There is nothing to restore.')
      const spec = {
        kind: 'backup-target.restore-settings',
        title: `Restore settings from ${target.name}`,
        targets: [],
      }
      return await core.tasks.start({ ...spec, requestor: by.name, cancellable: true }, task => createAll(items, task))
    },
  }
}
