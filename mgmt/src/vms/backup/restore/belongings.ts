import { isSameProject } from '../../../core/api/project-id.ts'
import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { transact } from '../../../core/kinds/transaction.ts'
import type { Loss } from '../../../core/loss/loss.schema.ts'
import { folderKind } from '../../../model/folders/folder.kind.ts'
import { candidateOf, type Group, groupsOf, isInGroup } from '../../../network/security/membership.rules.ts'
import { securityGroupKind } from '../../../network/security/security-group.kind.ts'
import { joiningGroups } from '../../lifecycle/vm.groups.ts'
import type { Caller } from '../../restrictions/restrictions.ts'
import { scheduleStore } from '../../schedule/schedule.store.ts'
import type { BackupContext } from '../backup.context.ts'
import type { Manifest } from '../contents.rules.ts'
import type { NewVm } from './new-vm.ts'

/** What a restored VM gets beside its record, whether or not the settings of its site were restored before it. */

const isEnforcing = ({ config }: Group) => config.mode === 'enforce'

/**
 * A copy is in the groups that its source is in today. Without a source, these are the groups that still name it or its
 * tags. Only a VM that none of them would filter joins those of the backup, by id or name: a group also opens ports.
 */
export async function planGroups(
  { core, records }: BackupContext,
  manifest: Manifest,
  { record }: Pick<NewVm, 'record'>,
) {
  const all = await readKind(core.store, securityGroupKind).list()
  const source = [records.find(manifest.id)].find(vm => vm && isSameProject(vm, record))
  const own = groupsOf(all, candidateOf(record))
  const ofSource = groupsOf(all, candidateOf(source ?? { ...record, id: manifest.id }))
  const saved = source ? [] : (manifest.origin?.securityGroups ?? [])
  const counterpartOf = ({ id, name }: { id: string; name: string }) => {
    const bare = name.slice(record.projectId === undefined ? 0 : name.indexOf(':') + 1).toLowerCase()
    const ordinary = all.filter(group => !group.config.mandatory && isSameProject(group, record))
    return all.find(group => group.id === id) ?? ordinary.find(group => group.name.toLowerCase() === bare)
  }
  const isFiltered = [...own, ...ofSource].some(isEnforcing)
  const joined = [...new Set([...ofSource, ...(isFiltered ? [] : saved.flatMap(each => counterpartOf(each) ?? []))])]
    .filter(group => !group.config.mandatory && isSameProject(group, record))
    .filter(group => !isInGroup(group, candidateOf(record)))
  const groups = [...own, ...joined]
  const lacking = saved.filter(each => groups.every(({ id }) => id !== counterpartOf(each)?.id))
  const message = `"${record.name}" would not be filtered, because it cannot join the security group "${lacking[0]?.name}". Restore the settings of its site first.`
  const resource = { kind: 'vms', id: manifest.id, name: manifest.name }
  return {
    groupIds: joined.map(({ id }) => id),
    notes: [
      ...joined.map(({ name }) => `The VM joins the security group ${name}`),
      ...lacking.map(({ name }) => `The VM is not in the security group ${name}`),
    ],
    losses: (lacking.length > 0 && !groups.some(isEnforcing) ? [{ kind: 'filter', resource, message }] : []) as Loss[],
  }
}

/** Before the VM is defined, so that it never runs unfiltered. */
export async function joinGroups({ core }: BackupContext, { record }: NewVm, ids: readonly string[]): Promise<void> {
  if (ids.length === 0) return
  await transact(core.store, [joiningGroups(core, ({ id }) => ids.includes(id), record)])
  for (const id of ids) core.events.resource(securityGroupKind.name, id, 'updated')
}

/**
 * The folder with the id or the path of that in the backup. Jobs, schedules and grants select VMs by their folder, so a
 * takeover brings a missing one along, with the id that a settings report has for it.
 */
export async function planFolder(
  { core }: BackupContext,
  manifest: Manifest,
  plan: Pick<NewVm, 'record' | 'isCopy'>,
  by: Caller,
) {
  const { projectId, config } = plan.record
  const all = await readKind(core.store, folderKind).list()
  const missing: { id: string; name: string; projectId: string | undefined; config: { parentId: string | null } }[] = []
  let folderId: string | null = null
  for (const { id, name } of config.folderId ? [] : (manifest.folders ?? [])) {
    const parentId: string | null = folderId
    const own = all.filter(folder => isSameProject(folder, plan.record))
    const found: { id: string } | undefined =
      own.find(folder => folder.id === id) ??
      own.find(folder => folder.config.parentId === parentId && folder.name.toLowerCase() === name.toLowerCase())
    if (found === undefined) missing.push({ id, name, projectId, config: { parentId } })
    folderId = found?.id ?? id
  }
  const isFree = missing.every(({ id }) => all.every(folder => folder.id !== id))
  const mayCreate = !plan.isCopy && !by.isMember && isSameProject(manifest, plan.record) && isFree
  if (missing.length > 0 && !mayCreate) return { folderId: null, notes: [], create: async () => {} }
  return {
    folderId,
    notes: missing.map(({ name }) => `The folder ${name} is created`),
    async create() {
      const folders = openKind(core, folderKind)
      // The restore of another VM may create it at the same time.
      for (const folder of missing)
        await folders.create(folder).catch(async error => {
          if (!(await folders.has(folder.id))) throw error
        })
    },
  }
}

export async function restoreSchedule({ core }: BackupContext, { origin }: Manifest, { record }: NewVm): Promise<void> {
  const [schedules, schedule] = [scheduleStore(core.hostStore), origin?.snapshotSchedule]
  if (schedule === undefined) return
  await schedules.put(record.id, { schedule, doneAt: Date.now() }, (await schedules.get(record.id)).revision)
}
