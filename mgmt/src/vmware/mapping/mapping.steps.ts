import { ApiError } from '../../core/api/errors.ts'
import { retry } from '../../core/lib/retry.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { MappingPlan } from './mapping.plan.ts'
import { isSameName, type Site, withId } from './mapping.rules.ts'
import type { MappedRule, StoredMapping, VmwareMappingItem } from './mapping.schema.ts'
import type { MappingTargets } from './targets.port.ts'

interface Run {
  targets: MappingTargets
  log: TaskContext['log']
  /** Notes a refusal and continues, so that one item does not keep the others from being mapped. */
  attempt(item: VmwareMappingItem, work: () => Promise<void>): Promise<void>
}

async function createNetworks(plans: MappingPlan['portGroups'], { targets, log, attempt }: Run) {
  const entries: StoredMapping['portGroups'] = []
  for (const { item, vlans, missing } of plans) {
    await attempt(item, async () => {
      if (item.choice === null) return log(`The port group "${item.name}" is not mapped. ${item.note}`)
      const created = missing && (await targets.networks.create(missing))
      if (created) log(`Created the network "${created.name}" (${vlans})`)
      const networkId = created?.id ?? (item.choice === 'none' ? null : item.choice)
      entries.push({ id: item.ref, name: item.name, vlans, networkId })
    })
  }
  return entries
}

async function createFolders(plans: MappingPlan['folders'], site: Site, { targets, log, attempt }: Run) {
  const known = [...site.folders]
  const folderAt = async (path: readonly string[]): Promise<string> => {
    const name = path.at(-1) ?? ''
    const parentId = path.length > 1 ? await folderAt(path.slice(0, -1)) : null
    const found = known.find(folder => folder.parentId === parentId && isSameName(folder.name, name))
    if (found !== undefined) return found.id
    const { id } = await targets.folders.create({ name, parentId })
    known.push({ id, name, parentId })
    log(`Created the folder "${path.join(' / ')}"`)
    return id
  }
  const entries: StoredMapping['folders'] = []
  for (const { item, path, folderId } of plans) {
    await attempt(item, async () => {
      entries.push({ id: item.ref, folderId: folderId ?? (await folderAt(path)) })
    })
  }
  return entries
}

async function createResourcePools(plans: MappingPlan['resourcePools'], { targets, log, attempt }: Run) {
  const entries: StoredMapping['resourcePools'] = []
  const create = async ({ name, parentRef, settings }: (typeof plans)[number]) => {
    const parentId = parentRef === null ? null : withId(entries, parentRef)?.resourcePoolId
    if (parentId === undefined) throw new ApiError('illegal_state', 'Its parent could not be created.')
    const wanted = { name, parentId, ...settings }
    // Clusters usually start small, and grow by the ESXi hosts that are emptied.
    const { id } = await targets.resourcePools.create(wanted).catch(async (error: unknown) => {
      if (!(error instanceof ApiError) || error.code !== 'invalid_request') throw error
      const description = `${settings.description}. Its reservations did not fit, and were not imported.`
      const unreserved = { ...wanted, description, cpuReservation: 0, memoryReservationMiB: 0 }
      const created = await targets.resourcePools.create(unreserved)
      log(`The reservations of "${name}" are not imported: ${error.message}`)
      return created
    })
    log(`Created the resource pool "${name}"`)
    return id
  }
  for (const plan of plans) {
    await attempt(plan.item, async () => {
      entries.push({ id: plan.item.ref, resourcePoolId: plan.existingId ?? (await create(plan)) })
    })
  }
  return entries
}

/** Creates what the plan needs. Nothing is undone after a failure: the next attempt finds what exists. */
export async function createMissing(plan: MappingPlan, site: Site, targets: MappingTargets, task: TaskContext) {
  const folders = plan.options.keepFolders ? plan.folders : []
  const resourcePools = plan.options.keepResourcePools ? plan.resourcePools : []
  const total = plan.portGroups.length + folders.length + resourcePools.length
  const failures: string[] = []
  let done = 0
  const attempt: Run['attempt'] = async ({ name }, work) => {
    task.signal.throwIfAborted()
    await work().catch((error: unknown) => {
      if (!(error instanceof ApiError)) throw error
      failures.push(`"${name}" could not be created: ${error.message}`)
    })
    task.progress(++done, total)
  }
  const run: Run = { targets, attempt, log: message => task.log(message) }
  return {
    portGroups: await createNetworks(plan.portGroups, run),
    folders: await createFolders(folders, site, run),
    resourcePools: await createResourcePools(resourcePools, run),
    failures,
  }
}

const isConflict = (error: unknown) => error instanceof ApiError && ['etag_mismatch', 'name_taken'].includes(error.code)

/**
 * Adds the members that have arrived to their affinity rule, which is created once it has enough of them. Changes that
 * an administrator made to it stay, apart from its hosts if there are `newHostIds`. Resolves with its id.
 */
export function fillRule(
  { affinityRules }: MappingTargets,
  { name, type, strength, enabled, hostIds, members, ruleId }: MappedRule,
  exists: (vmId: string) => boolean,
  newHostIds?: string[],
): Promise<string | null> {
  const arrived = members.flatMap(({ vmId }) => vmId ?? []).filter(exists)
  const fill = async () => {
    const all = await affinityRules.list()
    const rule = withId(all, ruleId) ?? all.find(each => isSameName(each.name, name) && each.config.type === type)
    if (rule === undefined) {
      if (arrived.length < (type === 'hosts' ? 1 : 2)) return null
      return (await affinityRules.create({ name, type, strength, enabled, hostIds, vmIds: arrived, tags: [] })).id
    }
    const added = arrived.filter(id => !rule.config.vmIds.includes(id))
    if (added.length > 0 || newHostIds !== undefined)
      await affinityRules.update(rule, { vmIds: [...rule.config.vmIds, ...added], hostIds: newHostIds })
    return rule.id
  }
  return retry(fill, { everyMs: 100, attempts: 5, when: isConflict })
}
