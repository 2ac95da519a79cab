import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { accepting, checkLoss } from '../../core/loss/check-loss.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { dataOfVm } from '../../vms/intent.rules.ts'
import { lockOf, partnerOf } from './holder/holder.rules.ts'
import type { Holders } from './holder/holders.ts'
import type { PlanContext } from './plan.context.ts'
import type { VmReverseReplication, VmSiteFailover, VmUndoFailover } from './plan.schema.ts'
import type { Starter } from './plan.service.ts'
import { createExecution, type Execution, newRunVm } from './runs/execution.ts'
import { reverse } from './runs/reverse.ts'
import { undo } from './runs/undo.ts'

export type VmFailovers = ReturnType<typeof createVmFailovers>

/** Undo and reversal for one VM, which need not be in a plan: they run as a plan of their own, which is not stored. */
export function createVmFailovers(context: PlanContext, holders: Holders) {
  const { vms, replication } = context

  const start = async (
    vmId: string,
    spec: { type: 'undo' | 'reverse'; kind: string; title: string },
    by: Starter,
    work: (execution: Execution) => Promise<void>,
  ) => {
    const { name, hostId } = vms.require(vmId)
    const holding = await holders.holdingOf(vmId)
    const siteId = holding?.copies.some(({ isHere, isSpent }) => isHere || isSpent) && partnerOf(holding)
    if (!siteId) throw new ApiError('illegal_state', `"${name}" has not failed over from another site.`)
    if (by.homeSiteId && by.homeSiteId !== siteId)
      throw new ApiError('forbidden', 'This VM has come from a third site. Log in at the site of the VM.')
    const { type, kind, title } = spec
    const vm = newRunVm(type, {
      id: vmId,
      name,
      group: 1,
      status: 'failed-over',
      hostId,
      siteId,
      vmId,
      stateTime: null,
    })
    const run = { id: newId(), type, requestor: by.name, startedAt: new Date().toISOString(), vms: [vm] }
    const config = { groups: [{ standbyVmIds: [vmId], waitForAgents: true, delaySeconds: 0 }], networkMappings: [] }
    const carryOut = async (task: TaskContext) => {
      // The steps take the lock themselves.
      task.unlock()
      const execution = createExecution(context, run, config, task, () => {})
      await accepting(['replica'], () => work(execution))
      execution.requireSuccess()
    }
    return await vms.control.task(kind, `${title} ${name}`, vms.require(vmId), by, carryOut, { verbs: ['background'] })
  }

  return {
    async describe(vmId: string): Promise<VmSiteFailover> {
      const answers = await holders.consult(vmId)
      const holding = await holders.holdingOf(vmId)
      const newest = holding?.copies.at(-1)
      if (holding === undefined || newest === undefined)
        return { status: 'none', siteId: null, isUndone: false, isContested: false }
      const siteId = partnerOf(holding) ?? null
      const isGoneThere = answers.some(each => each.siteId === siteId && each.isCounted && each.vmId === null)
      const isReplicated = (await replication.ofVm(vmId))?.config.siteId === siteId
      const hasFailedOver = (newest.isHere || newest.isSpent) && !isGoneThere && !isReplicated
      const status = lockOf(holding) ?? (hasFailedOver ? 'failed-over' : 'none')
      const isUndone = status === 'superseded' && newest.isHere && !isGoneThere
      return { status, siteId, isUndone, isContested: holding.claim.isContested }
    },

    undo(vmId: string, wanted: VmUndoFailover, by: Starter) {
      if (wanted.discardChanges)
        checkLoss({ losses: [dataOfVm(vms.require(vmId), 'The recent changes')], accepts: ['data'] })
      const spec = { type: 'undo', kind: 'vm.undo-failover', title: 'Undo the failover of' } as const
      return start(vmId, spec, by, execution => undo(context, execution, wanted))
    },

    reverse(vmId: string, wanted: VmReverseReplication, by: Starter) {
      const spec = { type: 'reverse', kind: 'vm.reverse-replication', title: 'Reverse the replication of' } as const
      return start(vmId, spec, by, execution => reverse(context, holders, execution, vms.require(vmId), wanted))
    },
  }
}
