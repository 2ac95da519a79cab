import { ApiError } from '../../../core/api/errors.ts'
import type { TaskControl } from '../../../core/tasks/task-engine.ts'
import type { SiteCaller } from '../../../sites/sites.port.ts'
import { ReplicationCreate } from '../../replication/replication.schema.ts'
import { settingsOf } from '../holder/holder.rules.ts'
import type { Holders } from '../holder/holders.ts'
import { SOURCE } from '../operations.ts'
import {
  copyPatiently,
  onHostOfVm,
  type PlanContext,
  requireAdministrator,
  requireFailback,
  succeeded,
} from '../plan.context.ts'

/** The source's part in a failover. A site can only ask this for the VMs that are replicated to it. */
export function serveSource(context: PlanContext, holders: Holders) {
  const { core, sites, replication, vms } = context
  const onItsHost = onHostOfVm(context)
  const notReplicated = () => new ApiError('not_found', 'Its source VM has been deleted, or is no longer replicated.')

  /** Throws unless the caller has that copy of the VM. */
  const requireSubject = async ({ vmId, standbyId }: { vmId: string; standbyId: string }, { siteId }: SiteCaller) => {
    await vms.whenRecovered()
    if (vms.own(vmId) === undefined) throw notReplicated()
    await holders.noteSent(vmId)
    const holding = await holders.holdingOf(vmId)
    const copy = holding?.copies.find(each => each.id === standbyId && each.siteId === siteId)
    if (holding === undefined || copy === undefined) throw notReplicated()
    return { vmId, holding, copy }
  }

  const requireHeldOff = async (vmId: string, attemptId: string) => {
    if ((await holders.holdingOf(vmId))?.handover?.attemptId !== attemptId || !(await vms.isOffNow(vmId)))
      throw new ApiError('illegal_state', 'Its source VM has been unlocked or started in the meantime.')
  }

  const requireSuperseded = async (vmId: string, siteId: string | null) => {
    const holding = await holders.holdingOf(vmId)
    // A source that has taken its VM back must not overwrite the one that this site has recovered.
    const isRecovered = holding?.copies.findLast(copy => copy.siteId === siteId)?.isHere
    if (!holding?.isDiscarded) (isRecovered ? requireAdministrator : requireFailback)(context, siteId)
    if (holding === undefined || siteId === null || holding.siteId !== siteId)
      throw new ApiError(
        'illegal_state',
        'The VM at the former site is not superseded. Check which of the two is in use.',
      )
    if (!(await vms.isOffNow(vmId)))
      throw new ApiError('illegal_state', 'The superseded VM is still running at the former site. Shut it down there.')
    await vms.control.refuseOriginal(vms.require(vmId))
    return holding
  }

  sites.handle(
    SOURCE.sync,
    async ({ lastOfAttemptId, ...request }, caller) => {
      const { vmId } = await requireSubject(request, caller)
      const current = await replication.ofVm(vmId)
      if (current?.state.standby?.id !== request.standbyId) throw notReplicated()
      await core.tasks.preempt(vmId, 'vm.backup')
      if (lastOfAttemptId !== null) await requireHeldOff(vmId, lastOfAttemptId)
      // The guest is still running during the first of the two, so the comparison costs no downtime.
      await replication.cycleNow(current.id, caller, { compares: lastOfAttemptId === null })
      if (lastOfAttemptId !== null) await requireHeldOff(vmId, lastOfAttemptId)
      return {}
    },
    onItsHost,
  )

  sites.handle(
    SOURCE.shutDown,
    async ({ attemptId, shutdownSeconds, stopAfterTimeout, ...request }, caller) => {
      const subject = await requireSubject(request, caller)
      if ((await replication.ofVm(subject.vmId))?.state.standby?.id !== request.standbyId) throw notReplicated()
      const vm = vms.require(subject.vmId)
      let wasStopped = false
      const run = async (task: TaskControl) => {
        if ((await vms.readPower(vm.id)) === 'paused')
          throw new ApiError('illegal_state', 'Its source VM is paused. Resume or stop it first.')
        await holders.handOver(vm.id, subject.copy.siteId, { standbyId: request.standbyId, attemptId })
        if (vms.isOff(vm.id)) return
        try {
          wasStopped = !(await vms.control.shutDown(vm.id, task, 1000 * shutdownSeconds))
        } catch (error) {
          if (!stopAfterTimeout || task.signal.aborted) throw error
          task.log('Stopping the VM, because its guest has not shut down')
          await vms.control.stop(vm.id)
          wasStopped = true
        }
      }
      const title = `Shut down ${vm.name} for its failover to ${caller.name}`
      const start = () =>
        vms.control.task('vm.shutdown', title, vm, { name: `site ${caller.name}` }, run, {
          verbs: ['background', 'shutdown'],
        })
      await core.tasks.preempt(vm.id, 'vm.backup')
      await succeeded(context, await core.tasks.whenFree(vm.id, caller.signal, start), caller.signal)
      return { wasStopped }
    },
    onItsHost,
  )

  sites.handle(
    SOURCE.review,
    async (request, caller) => {
      const { vmId } = await requireSubject(request, caller)
      await holders.review(vmId)
      return { isRunning: !(await vms.isOffNow(vmId)) }
    },
    onItsHost,
  )

  sites.handle(
    SOURCE.resume,
    async ({ seedVmId, ...request }, caller) => {
      const { vmId, holding, copy } = await requireSubject(request, caller)
      const { siteId: holderId, settings } = holding
      const isOwed = holderId === null && settings !== null && copy.isSpent
      const current =
        (await replication.ofVm(vmId)) ??
        (isOwed ? await replication.create({ vmId, siteId: copy.siteId, ...settings, seedVmId }) : undefined)
      if (current?.config.siteId === copy.siteId) await copyPatiently(context, current.id, caller)
      return {}
    },
    onItsHost,
  )

  sites.handle(
    SOURCE.describeSuperseded,
    async ({ vmId, attemptId, discardChanges }, { siteId }) => {
      requireFailback(context, siteId)
      await vms.whenRecovered()
      const { name, config } = vms.require(vmId)
      await holders.review(vmId)
      const { handover, settings } = await requireSuperseded(vmId, siteId)
      if (config.protected)
        throw new ApiError(
          'illegal_state',
          'The superseded VM is protected, and this would discard its data. Disable its protection first.',
        )
      // An unplanned failover may have followed the attempt that locked the VM.
      const wasPlanned = attemptId !== null && attemptId === handover?.attemptId
      const [objection] = [
        !wasPlanned && 'may have writes that were never replicated',
        vms.hasSnapshots(vmId) && 'has snapshots',
      ].filter(Boolean)
      if (objection && !discardChanges)
        throw new ApiError('illegal_state', `The superseded VM ${objection}. Confirm that it may be discarded.`)
      return { settings: settings ?? settingsOf(ReplicationCreate.parse({ name, vmId })) }
    },
    onItsHost,
  )

  return { requireSuperseded }
}
