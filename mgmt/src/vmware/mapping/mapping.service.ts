import { setImmediate } from 'node:timers/promises'
import type { ClusterLoadPort } from '../../cluster/placement/placement.port.ts'
import { ApiError } from '../../core/api/errors.ts'
import type { Core, Requestor } from '../../core/api/ports.ts'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { openRecords } from '../../core/kinds/record-store.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { vmKind } from '../../model/vms/vm.kind.ts'
import { networkKind, overlayNetworkKind } from '../../network/network.kind.ts'
import { readCapacity } from '../assessment/capacity.ts'
import { whySkipped } from '../assessment/findings.rules.ts'
import { sourceVmOf } from '../inventory.rules.ts'
import type { InventoryVm } from '../inventory.schema.ts'
import { sourceKind } from '../sources/source.kind.ts'
import type { SourceService } from '../sources/source.service.ts'
import { rulesToStore } from './drs.rules.ts'
import { mappingRecord } from './mapping.kind.ts'
import { type MappingPlan, planMapping, viewOf } from './mapping.plan.ts'
import { type MappingInput, NO_MAPPING, type Site, withId } from './mapping.rules.ts'
import type { MappedRule, StoredMapping, VmwareMappingChoices, VmwareMappingItem } from './mapping.schema.ts'
import { createMissing, fillRule } from './mapping.steps.ts'
import type { MappingTargets } from './targets.port.ts'
import { type MappedVm, mapVm } from './vm.plan.ts'
import { ambiguousNamesIn, localVms, type VmChoices } from './vm.rules.ts'

export type MappingService = ReturnType<typeof createMappingService>

/** An item that is undecided keeps its former entry, so that the next proposal does not decide it silently. */
const poolsOf = (items: readonly VmwareMappingItem[], before: StoredMapping['disks'], hasNames: boolean) =>
  items.flatMap(({ ref, name, choice }) =>
    choice === null
      ? (withId(before, ref) ?? [])
      : { id: ref, ...(hasNames && { name }), poolId: choice === 'local' ? null : choice },
  )

export function createMappingService(
  core: Core,
  sources: Pick<SourceService, 'inventory' | 'store'>,
  ports: { readonly placement: ClusterLoadPort; readonly mappingTargets: MappingTargets },
) {
  const records = openRecords(core.store, mappingRecord)
  const stored = async (sourceId: string) => (await records.get(sourceId))?.value ?? NO_MAPPING

  /** Imported VMs belong to the default project. */
  const readSite = async (): Promise<Site> => {
    const { folders, resourcePools, affinityRules } = ports.mappingTargets
    const networks = [
      ...(await readKind(core.store, networkKind).list()).map(each => ({ ...each, config: each.config.network })),
      ...(await readKind(core.store, overlayNetworkKind).list()),
    ]
    return {
      ...(await readCapacity(ports.placement)),
      networks: networks.filter(({ projectId }) => !projectId),
      folders: (await folders.list()).flatMap(folder => (folder.projectId ? [] : { ...folder, ...folder.config })),
      resourcePools: (await resourcePools.list()).map(pool => ({ ...pool, ...pool.config })),
      affinityRules: await affinityRules.list(),
    }
  }

  const inputOf = async (sourceId: string, choices: VmwareMappingChoices): Promise<MappingInput> => {
    const { inventory } = await sources.inventory(sourceId)
    const vms = inventory.vms.filter(vm => whySkipped(vm) === undefined)
    await setImmediate()
    return { inventory: { ...inventory, vms }, choices, stored: await stored(sourceId), site: await readSite() }
  }

  const changeRules = (sourceId: string, change: (rule: MappedRule) => MappedRule) =>
    records.change(sourceId, record => record && { ...record.value, rules: record.value.rules.map(change) })

  /** Resolves with the refusals. `before` are the rules as they were, if their hosts may have been chosen anew. */
  const fillRules = async (sourceId: string, rules: readonly MappedRule[], before = rules): Promise<string[]> => {
    const vmIds = new Set(await readKind(core.store, vmKind).ids())
    const failures: string[] = []
    for (const rule of rules.filter(({ members }) => members.length > 0)) {
      const newHostIds = withId(before, rule.id)?.hostIds.join() === rule.hostIds.join() ? undefined : rule.hostIds
      try {
        const ruleId = await fillRule(ports.mappingTargets, rule, id => vmIds.has(id), newHostIds)
        if (ruleId !== rule.ruleId)
          await changeRules(sourceId, each => (each.id === rule.id ? { ...each, ruleId } : each))
      } catch (error) {
        if (!(error instanceof ApiError)) throw error
        failures.push(`The affinity rule "${rule.name}" could not be updated: ${error.message}`)
      }
    }
    return failures
  }

  const carryOut = async (sourceId: string, input: MappingInput, plan: MappingPlan, task: TaskContext) => {
    const { failures, ...created } = await createMissing(plan, input.site, ports.mappingTargets, task)
    const local = localVms((await ports.placement.allVms()).filter(({ state }) => state.phase !== 'creating'))
    const vms = new Map(input.inventory.vms.map(vm => [vm.ref, vm]))
    const copyOf = (vmRef: string) => {
      const vm = vms.get(vmRef)
      return vm && local.copyOf(sourceVmOf(vm))?.id
    }
    const rules = plan.options.keepRules ? plan.rules.flatMap(({ entry }) => entry ?? []) : []
    const hasNames = core.level.current() >= 5
    await sources.store.require(sourceId)
    await records.change(sourceId, record => {
      const before = record?.value ?? NO_MAPPING
      return {
        appliedAt: new Date().toISOString(),
        options: plan.options,
        ...created,
        portGroups: [...created.portGroups, ...before.portGroups.filter(({ id }) => !withId(created.portGroups, id))],
        datastores: poolsOf(plan.datastores, before.datastores, hasNames),
        disks: poolsOf(plan.disks, before.disks, hasNames),
        rules: rulesToStore(rules, before.rules, copyOf),
        ambiguousNames: ambiguousNamesIn(input.inventory.vms),
      }
    })
    failures.push(...(await fillRules(sourceId, (await stored(sourceId)).rules, input.stored.rules)))
    core.events.resource(sourceKind.name, sourceId, 'updated')
    if (failures.length === 0) return
    for (const failure of failures) task.log(failure)
    const more = failures.length > 1 ? ` The log has all ${failures.length} failures.` : ''
    throw new ApiError('illegal_state', `${failures[0]}${more} The rest of the mapping was applied.`)
  }

  return {
    stored,

    async get(sourceId: string) {
      const input = await inputOf(sourceId, {})
      return viewOf(planMapping(input), input.stored.appliedAt)
    },

    async apply(sourceId: string, choices: VmwareMappingChoices, by: Requestor) {
      const { name } = await sources.store.require(sourceId)
      const input = await inputOf(sourceId, choices)
      const plan = planMapping(input)
      const spec = {
        kind: 'vmware-source.map',
        title: `Apply the mapping of ${name}`,
        targets: [{ kind: sourceKind.name, id: sourceId, name }],
        requestor: by.name,
        cancellable: true,
      }
      return await core.tasks.start(spec, task => carryOut(sourceId, input, plan, task))
    },

    /** `exceptVmId` is the copy of `vm`, if there is one: its name and its MAC addresses are no conflict. */
    async plan(
      sourceId: string,
      vm: InventoryVm,
      { exceptVmId, ...choices }: VmChoices & { exceptVmId?: string | undefined } = {},
    ): Promise<MappedVm> {
      const others = (await ports.placement.allVms()).filter(({ id }) => id !== exceptVmId)
      return mapVm(vm, await stored(sourceId), await readSite(), localVms(others), choices)
    },

    /** Adds a VM to the affinity rules of its DRS rules. It can be repeated, and resolves with what was refused. */
    async arrived(sourceId: string, vmRef: string, vmId: string): Promise<string[]> {
      const itsRules = async () => (await stored(sourceId)).rules.filter(({ members }) => withId(members, vmRef))
      if ((await itsRules()).length === 0) return []
      await changeRules(sourceId, rule => ({
        ...rule,
        members: rule.members.map(member => (member.id === vmRef ? { ...member, vmId } : member)),
      }))
      return await fillRules(sourceId, await itsRules())
    },
  }
}
