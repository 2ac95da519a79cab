import { readKind } from '../../../core/kinds/kind-reader.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { idFromName } from '../../../core/lib/id.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { vmKind } from '../../../model/vms/vm.kind.ts'
import { standbyKind } from '../../standby/standby.kind.ts'
import { membersOf } from '../members.ts'
import { SOURCE } from '../operations.ts'
import { type PlanContext, requireFailback } from '../plan.context.ts'
import { planKind } from '../plan.kind.ts'
import { memberIdsOf } from '../plan.rules.ts'
import type { RecoveryGroup } from '../plan.schema.ts'
import { takeoverStore } from '../takeover.store.ts'

/** Replaces the VMs of each group, and drops the groups that are empty then. */
export const mapMembers = (groups: readonly RecoveryGroup[], map: (id: string) => string | never[]) =>
  groups
    .map(group => ({ ...group, standbyVmIds: group.standbyVmIds.flatMap(map) }))
    .filter(group => group.standbyVmIds.length > 0)

/** `seeds` name the standby that each VM has become, for a VM whose id is not the same at both sites. */
type Seeds = { siteId: string; seeds: readonly { vmId: string; standbyId: string }[] }

/** A standby that has kept its recovery points only gives way to one that its VM has become. */
async function successorOf({ core, standbys }: PlanContext, id: string, siteId: string, vmIds: readonly string[]) {
  const replicas = (await readKind(core.store, standbyKind).list()).filter(
    ({ config }) => config.replication?.siteId === siteId && vmIds.includes(config.sourceVmId),
  )
  if (!replicas.some(each => each.id === id)) return replicas.at(-1)?.id
  for (const replica of replicas.toReversed())
    if (replica.id !== id && (await standbys.get(replica)).formerVm) return replica.id
  return id
}

/** When a VM that had failed over is gone, the replica of the same source takes its place in the plans. */
export async function returnToPlans(context: PlanContext, told?: Seeds): Promise<void> {
  const { core } = context
  const plans = openKind(core, planKind)
  const { records: takeovers } = takeoverStore(core)
  for (const { id, value, revision } of await takeovers.listReadable()) {
    const { status, siteId, sourceVmId, vm } = value
    if (status !== 'done' || !siteId || !vm || (await readKind(core.store, vmKind).has(vm.vmId))) continue
    const successorId =
      (told?.siteId === siteId && told.seeds.find(({ vmId }) => vmId === vm.vmId)?.standbyId) ||
      (await successorOf(context, id, siteId, [sourceVmId, vm.vmId]))
    if (successorId === undefined) continue
    const replace = (groups: readonly RecoveryGroup[]) =>
      mapMembers(groups, each => (each !== id ? each : memberIdsOf(groups).includes(successorId) ? [] : successorId))
    for (const plan of successorId === id ? [] : await plans.list())
      if (memberIdsOf(plan.config.groups).includes(id))
        await plans.update(plan.id, ({ config }) => ({ config: { ...config, groups: replace(config.groups) } }))
    await takeovers.delete(id, revision)
  }
}

/** A VM that has been here before returns to its place in its plans. The others get a plan like the caller's. */
export function serveMirroredPlans(context: PlanContext): void {
  const { core, sites } = context
  const plans = openKind(core, planKind)
  const { catchUp } = takeoverStore(core)

  // The response to an undo or a reversal may never arrive.
  core.workers.add('returning-replicas', {
    title: 'Returning replicas to their recovery plans',
    on: ['standby-vms'],
    pauseMs: 5_000,
    run: () => returnToPlans(context),
  })

  sites.handle(SOURCE.mirrorPlan, async ({ planId, name, seeds, ...wanted }, caller) => {
    const siteId = requireFailback(context, caller.siteId)
    // Other hosts may have created the standby VMs just now.
    await catchUp()
    const mirrorId = idFromName(`${siteId} ${planId}`)
    await returnToPlans(context, { siteId, seeds })
    const planned = (await plans.list()).flatMap(({ config }) => memberIdsOf(config.groups))
    const arrived = memberIdsOf(wanted.groups)
    if (arrived.every(id => planned.includes(id))) return {}
    const before = (await plans.get(mirrorId))?.config
    if (before === undefined) {
      await withFreeName(name, mirrorId, free =>
        plans.create({ id: mirrorId, name: free, config: { ...wanted, networkMappings: [] } }),
      )
      return {}
    }
    const kept = (await membersOf(context, before.groups)).filter(
      ({ id, status }) => status !== 'deleted' && !arrived.includes(id),
    )
    const groups = [...wanted.groups, ...mapMembers(before.groups, id => (kept.some(vm => vm.id === id) ? id : []))]
    await plans.update(mirrorId, { config: { ...before, groups } })
    return {}
  })
}
