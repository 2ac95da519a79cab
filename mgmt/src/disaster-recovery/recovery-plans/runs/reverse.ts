import { ApiError } from '../../../core/api/errors.ts'
import { formatSize } from '../../../core/lib/size.ts'
import { isAccepted } from '../../../core/loss/check-loss.ts'
import { requireConfirmed } from '../confirmation.ts'
import { lockOf, partnerOf } from '../holder/holder.rules.ts'
import type { Holders } from '../holder/holders.ts'
import { HOST, SOURCE } from '../operations.ts'
import { type PlanContext, siteName } from '../plan.context.ts'
import { memberIdsOf } from '../plan.rules.ts'
import type { RecoveryPlanReverse, RecoveryRunVm } from '../plan.schema.ts'
import { takeoverStore } from '../takeover.store.ts'
import type { Execution } from './execution.ts'
import { mapMembers } from './mirror.ts'

/** Replicates the VMs that have failed over to their former site, and gives that site the plan for the failback. */
export async function reverse(
  context: PlanContext,
  holders: Holders,
  execution: Execution,
  plan: { id: string; name: string },
  { confirmed, discardChanges }: RecoveryPlanReverse,
) {
  const { core, sites, replication } = context
  const { run, config, step, onHost, report } = execution
  let isStandbyUnknown = false

  const takeovers = takeoverStore(core)
  const seedIds = new Map<string, string>()

  const directionOf = async (memberId: string) => {
    const vmId = await takeovers.vmIdOf(memberId)
    const holding = context.vms.find(vmId) && (await holders.holdingOf(vmId))
    const siteId = holding && !lockOf(holding) && partnerOf(holding)
    if (!siteId) return undefined
    const { sourceVmId = vmId, attemptId = null } = (await takeovers.ofVm(vmId)) ?? {}
    return { siteId, attemptId, seedVmId: seedIds.get(vmId) ?? sourceVmId, vmId, current: await replication.ofVm(vmId) }
  }

  const create = async (vm: RecoveryRunVm) => {
    const ownId = await takeovers.vmIdOf(vm.id)
    const answers = await holders.consult(ownId)
    const direction = await directionOf(vm.id)
    if (direction === undefined)
      throw new ApiError('illegal_state', 'Another site holds it. Reverse the replication there.')
    const { siteId, vmId, attemptId, current } = direction
    const seedVmId = answers.find(answer => answer.siteId === siteId)?.vmId ?? direction.seedVmId
    seedIds.set(vmId, seedVmId)
    if (current?.config.siteId === siteId) {
      isStandbyUnknown ||= current.state.standby === null
      return
    }
    await requireConfirmed(context, vmId, confirmed)
    const seed = await sites
      .call(siteId, SOURCE.describeSuperseded, {
        vmId: seedVmId,
        attemptId,
        discardChanges: discardChanges || isAccepted('data'),
      })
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
    for (const id of memberIdsOf(config.groups)) {
      const { siteId, seedVmId = '', current } = (await directionOf(id)) ?? {}
      if (siteId && current?.config.siteId === siteId && current.state.standby)
        reversed.push({ id, siteId, vmId: seedVmId, standbyId: current.state.standby.id })
    }
    for (const [siteId, seeds] of Map.groupBy(reversed, each => each.siteId)) {
      const groups = mapMembers(config.groups, id => seeds.find(each => each.id === id)?.standbyId ?? [])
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
