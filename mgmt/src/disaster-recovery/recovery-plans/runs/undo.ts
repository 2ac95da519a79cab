import { ApiError } from '../../../core/api/errors.ts'
import type { TaskControl } from '../../../core/tasks/task-engine.ts'
import { partnerOf } from '../holder/holder.rules.ts'
import type { Holders } from '../holder/holders.ts'
import { findStandby } from '../members.ts'
import { HOST, SOURCE, UNTIL_DONE } from '../operations.ts'
import { onHostOfVm, type PlanContext, siteName, succeeded, withinCluster } from '../plan.context.ts'
import type { RecoveryRunVm, VmUndoFailover } from '../plan.schema.ts'
import { takeoverStore } from '../takeover.store.ts'
import type { Execution } from './execution.ts'
import { returnToPlans } from './mirror.ts'

const refusal = (message: string) => new ApiError('illegal_state', message)

/**
 * Gives the VMs back to the site that they came from, in the order of the groups, and only then retires those here. Each
 * step can be repeated (adr/0197).
 */
export async function undo(context: PlanContext, execution: Execution, { discardChanges }: VmUndoFailover) {
  const { run, step, onHost, report } = execution
  const vmIdOf = takeoverStore(context.core).vmIdOf
  const places = new Map<string, string>()
  /** An earlier undo may have been cut off when its VM had just become a replica. */
  const completeReplica = async (vm: RecoveryRunVm) => {
    const standby = await findStandby(context, vm.id)
    if (standby === undefined) throw new ApiError('not_found', 'It has been deleted.')
    const isEmpty = (await context.standbys.get(standby)).held === null
    if (isEmpty) await context.ports.replicas.requestCycle(standby, execution.signal)
    const idle = 'This site has only its standby VM. If its source is locked, allow starts there.'
    report(vm, { status: 'succeeded', message: isEmpty ? 'It is replicated to this site.' : idle })
  }

  for (const { vms } of execution.groups)
    await step(vms, 'Giving it back', async vm => {
      const vmId = await vmIdOf(vm.id)
      if (context.vms.find(vmId)) places.set(vm.id, (await onHost(vm, HOST.giveBack, { vmId, discardChanges })).message)
    })
  await step(run.vms, discardChanges ? 'Comparing the disks' : 'Shutting down', async vm => {
    if (!places.has(vm.id)) return await completeReplica(vm)
    const request = { vmId: await vmIdOf(vm.id), discardChanges, requestor: run.requestor }
    const { message } = await onHost(vm, HOST.retire, request)
    report(vm, { status: 'succeeded', message: `${places.get(vm.id)} ${message}` })
  })
}

/** The steps of an undo, on the host of the VM that has failed over. */
export function serveUndo(context: PlanContext, holders: Holders): void {
  const { core, sites, vms } = context

  /** The VM at the other site, and a copy by which that site knows this one. */
  const formerVmOf = async (vmId: string) => {
    const answers = await holders.consult(vmId)
    const holding = await holders.holdingOf(vmId)
    const copy = holding?.copies.findLast(({ siteId }) => siteId === partnerOf(holding))
    if (copy === undefined) throw refusal('It has not failed over from another site.')
    const { siteId, id: standbyId } = copy
    const site = siteName(context, siteId)
    const answer = answers.find(each => each.siteId === siteId)
    if (answer === undefined)
      throw new ApiError('unavailable', `Undoing a failover needs both sites, and ${site} is not responding.`)
    if (!answer.isCounted) throw refusal(`Update ${site} first, and confirm that update.`)
    if (answer.vmId === null)
      throw refusal(`${site} has no VM to go back to. Fail back by a planned failover there, or migrate this one.`)
    return { siteId, site, source: { vmId: answer.vmId, standbyId } }
  }

  const turnOff = async (
    vmId: string,
    { discardChanges, requestor }: VmUndoFailover & { requestor: string },
    signal: AbortSignal,
  ) => {
    if (await vms.isOffNow(vmId)) return
    const vm = vms.require(vmId)
    const run = async (task: TaskControl) => {
      // A VM that is kept gets the time to write its caches.
      const isPolite = !discardChanges && (await vms.readPower(vmId)) === 'running'
      if (isPolite)
        await vms.control.shutDown(vmId, task, vms.control.shutdownMs).catch(() => task.signal.throwIfAborted())
      if (!(await vms.isOffNow(vmId))) await vms.control.stop(vmId)
    }
    const title = `Stop ${vm.name}, whose failover is undone`
    const start = () =>
      vms.control.task('vm.stop', title, vm, { name: requestor }, run, { verbs: ['background', 'stop'] })
    await core.tasks.preempt(vmId, 'vm.backup')
    await succeeded(context, await core.tasks.whenFree(vmId, signal, start), signal)
  }

  sites.handle(
    HOST.giveBack,
    withinCluster(async ({ vmId, discardChanges }, signal) => {
      const { siteId, site, source } = await formerVmOf(vmId)
      if (discardChanges) await vms.control.refuseOriginal(vms.require(vmId))
      const claim = await holders.giveBack(vmId, siteId, { isDiscarded: discardChanges })
      const { isRunning } = await sites.call(siteId, SOURCE.review, source, { ...UNTIL_DONE, signal })
      // Until the other VM has started, this one may be the only good copy.
      if (claim?.startsVm && !isRunning)
        throw refusal(
          `It belongs to ${site} again, but is not running there. Start it there and undo again, or allow starts here.`,
        )
      return { message: isRunning ? `It is running at ${site}.` : `It belongs to ${site} again, where it is off.` }
    }),
    onHostOfVm(context),
  )

  sites.handle(
    HOST.retire,
    withinCluster(async ({ vmId, ...wanted }, signal) => {
      const { siteId, site, source } = await formerVmOf(vmId)
      if ((await holders.holdingOf(vmId))?.siteId !== siteId) throw refusal('Its starts have been allowed here since.')
      await turnOff(vmId, wanted, signal)
      if (!wanted.discardChanges)
        return {
          message: 'The VM here is kept, and locked. To replicate again, undo once more and discard its changes.',
        }
      await sites.call(siteId, SOURCE.resume, { ...source, seedVmId: vmId }, { ...UNTIL_DONE, signal })
      await returnToPlans(context)
      if (vms.find(vmId) === undefined) return { message: 'It is replicated to this site again.' }
      return { message: `The VM here is kept, and locked, because ${site} has deleted or replaced its replication.` }
    }),
    onHostOfVm(context),
  )
}
