import { ApiError } from '../../../core/api/errors.ts'
import { openKind } from '../../../core/kinds/kind-store.ts'
import { idFromName } from '../../../core/lib/id.ts'
import { formatSize } from '../../../core/lib/size.ts'
import { withFreeName } from '../../../core/store/own.ts'
import { requireConfirmed } from '../confirmation.ts'
import { membersOf } from '../members.ts'
import { HOST, SOURCE } from '../operations.ts'
import { type PlanContext, requireFailback, siteName } from '../plan.context.ts'
import { planKind, type StoredPlan } from '../plan.kind.ts'
import { memberIdsOf } from '../plan.rules.ts'
import type { RecoveryGroup, RecoveryPlanReverse, RecoveryRunVm } from '../plan.schema.ts'
import { takeoverStore } from '../takeover.store.ts'
import type { Execution } from './execution.ts'

/** Replaces the VMs of each group, and drops the groups that are empty then. */
const mapMembers = (groups: readonly RecoveryGroup[], map: (id: string) => string | never[]) =>
  groups
    .map(group => ({ ...group, standbyVmIds: group.standbyVmIds.flatMap(map) }))
    .filter(group => group.standbyVmIds.length > 0)

/** Replicates the VMs that have failed over to their former site, and gives that site the plan for the failback. */
export async function reverse(
  context: PlanContext,
  execution: Execution,
  plan: StoredPlan,
  { confirmed, discardChanges }: RecoveryPlanReverse,
) {
  const { core, sites, replication } = context
  const { run, step, onHost, report } = execution
  let isStandbyUnknown = false

  const directionOf = async (standbyId: string) => {
    const { siteId, sourceVmId, vm, attemptId = null } = (await takeoverStore(core).get(standbyId)) ?? {}
    if (!siteId || !sourceVmId || !vm) return undefined
    return { siteId, attemptId, seedVmId: sourceVmId, vmId: vm.vmId, current: await replication.ofVm(vm.vmId) }
  }

  const create = async (vm: RecoveryRunVm) => {
    const direction = await directionOf(vm.id)
    if (direction === undefined) throw new ApiError('illegal_state', 'It has not failed over from another site.')
    const { siteId, seedVmId, vmId, attemptId, current } = direction
    if (current?.config.siteId === siteId) {
      isStandbyUnknown ||= current.state.standby === null
      return
    }
    await requireConfirmed(context, vmId, { confirmed, discardChanges })
    const seed = await sites
      .call(siteId, SOURCE.describeSuperseded, { vmId: seedVmId, attemptId, discardChanges })
      .catch(error => {
        // Without the superseded VM, everything is copied.
        if (error instanceof ApiError && error.code === 'not_found') return undefined
        throw error
      })
    await replication.create({ vmId, siteId, ...(seed && { ...seed.settings, seedVmId }) })
  }

  /** With the VMs that earlier runs have reversed, so that the order is complete. */
  const mirror = async () => {
    const reversed: { id: string; siteId: string; vmId: string; standbyId: string }[] = []
    for (const id of memberIdsOf(plan.config.groups)) {
      const { siteId, seedVmId = '', current } = (await directionOf(id)) ?? {}
      if (siteId && current?.config.siteId === siteId && current.state.standby)
        reversed.push({ id, siteId, vmId: seedVmId, standbyId: current.state.standby.id })
    }
    for (const [siteId, seeds] of Map.groupBy(reversed, each => each.siteId)) {
      const groups = mapMembers(plan.config.groups, id => seeds.find(each => each.id === id)?.standbyId ?? [])
      await sites.call(siteId, SOURCE.mirrorPlan, { planId: plan.id, name: plan.name, groups, seeds })
    }
  }

  await step(run.vms, 'Reversing the replication', create)
  await mirror()
  await step(run.vms, 'Comparing the disks', async vm => {
    const { current, siteId = '' } = (await directionOf(vm.id)) ?? {}
    if (current === undefined) throw new ApiError('not_found', 'Its replication has been deleted.')
    const { sentBytes } = await onHost(vm, HOST.replicate, { vmId: current.config.vmId, replicationId: current.id })
    report(vm, {
      status: 'succeeded',
      message: `It is replicated to ${siteName(context, siteId)}. ${formatSize(sentBytes)} were sent.`,
    })
  })
  // An earlier run has lost the response of the former site, and only the cycle has asked again.
  if (isStandbyUnknown) await mirror()
}

/** A VM that has been here before returns to its place in its plans. The others get a plan like the caller's. */
export function serveMirroredPlans(context: PlanContext): void {
  const { core, sites } = context
  const plans = openKind(core, planKind)
  const { records: takeovers, catchUp } = takeoverStore(core)

  sites.handle(SOURCE.mirrorPlan, async ({ planId, name, seeds, ...wanted }, caller) => {
    const siteId = requireFailback(context, caller.siteId)
    // Other hosts may have created the standby VMs just now.
    await catchUp()
    const mirrorId = idFromName(`${siteId} ${planId}`)
    const successors = new Map<string, string>()
    for (const { id, value } of await takeovers.listReadable()) {
      const seed = seeds.find(({ vmId }) => value.siteId === siteId && vmId === value.vm?.vmId)
      if (seed !== undefined) successors.set(id, seed.standbyId)
    }
    for (const plan of await plans.list()) {
      if (!memberIdsOf(plan.config.groups).some(id => successors.has(id))) continue
      await plans.update(plan.id, ({ config }) => ({
        config: { ...config, groups: mapMembers(config.groups, id => successors.get(id) ?? id) },
      }))
    }
    for (const id of successors.keys()) await takeovers.delete(id)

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
