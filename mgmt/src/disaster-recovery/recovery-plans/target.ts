import { ApiError } from '../../core/api/errors.ts'
import { newId } from '../../core/lib/id.ts'
import { inTurnsByKey } from '../../core/lib/in-turn.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import { sameName, standbyRef } from '../standby/standby.rules.ts'
import { settleTakeover } from '../standby/takeover.ts'
import { allNetworks, findStandby, membersOf } from './members.ts'
import { TARGET, type Verdict } from './operations.ts'
import { type PlanContext, requireAdministrator, succeeded } from './plan.context.ts'
import { isNamed, selectVms } from './plan.rules.ts'
import { createExecution, type Execution, newRunVm } from './runs/execution.ts'
import { failOver } from './runs/failover.ts'
import { takeoverStore } from './takeover.store.ts'

type FailoverOptions = Parameters<typeof failOver>[2]

/**
 * The target's part towards a source: its verdicts, and the arrival of a migrated VM. A guest agent that is not
 * known yet has `arrivalSeconds` to respond.
 */
export function serveTarget(context: PlanContext, arrivalSeconds: number) {
  const { core, sites } = context
  const takeovers = takeoverStore(core)
  const attemptIds = new Set<string | null>()

  const settler = core.workers.addKeyed('takeovers', {
    title: 'Settling interrupted failovers',
    mayHang: true,
    async run(id, { signal }) {
      const takeover = await takeovers.get(id)
      if (takeover?.hostId !== core.hostId || takeover.status === 'done') return
      const { status, attemptId, name } = takeover
      if (status === 'prepared')
        return attemptIds.has(attemptId) || (await takeovers.abandon(id, attemptId ?? undefined))
      await context.vms.whenRecovered()
      await core.tasks.reconcile(standbyRef({ id, name }), 'its failover is being completed', signal, () =>
        settleTakeover(context, id),
      )
    },
  })

  const attempt = async (execution: Execution, options: FailoverOptions) => {
    attemptIds.add(execution.run.id)
    await failOver(context, execution, options).finally(() => attemptIds.delete(execution.run.id))
  }

  const isLost = async (hostId: string) => {
    const host = (await context.ports.placement.hostStatuses()).find(({ id }) => id === hostId)
    return hostId !== core.hostId && (host === undefined || host.state.status === 'offline')
  }

  const verdictOn = async (id: string, siteId: string | null, abandon: boolean): Promise<Verdict> => {
    const takeover = await takeovers.get(id)
    if (takeover?.siteId !== siteId) return 'none'
    if (takeover.status === 'done') return 'superseded'
    settler.wake(id)
    const isStalled = await isLost(takeover.hostId)
    if (takeover.status === 'promoting') return isStalled ? 'stalled' : 'pending'
    if (!abandon && !isStalled) return 'pending'
    await takeovers.abandon(id, takeover.attemptId ?? undefined)
    return (await takeovers.getConfirmed(id)) === undefined ? 'none' : 'pending'
  }

  // Any paired site can ask, so each gets one commit at a time.
  const inTurn = inTurnsByKey()
  sites.handle(TARGET.verdicts, ({ standbyIds, abandon }, { siteId, signal }) =>
    inTurn(siteId ?? '', async () => {
      signal.throwIfAborted()
      await takeovers.catchUp()
      const verdicts: Verdict[] = []
      for (const id of standbyIds) verdicts.push(await verdictOn(id, siteId, abandon))
      return { verdicts }
    }),
  )

  sites.handle(TARGET.checkArrival, async ({ vmId, name, standbyId, networkMappings }, { siteId }) => {
    requireAdministrator(context, siteId)
    const twin = context.vms.find(vmId)
    if (twin)
      throw new ApiError('in_use', `The other site still has this VM, as "${twin.name}". Delete it there first.`)
    if ([...context.vms.all()].some(vm => sameName(vm.name, name)))
      throw new ApiError('name_taken', `The other site already has a VM named "${name}". Rename one of them.`)
    const networks = await allNetworks(context)
    const hostId = standbyId && (await findStandby(context, standbyId))?.hostId
    const idOf = (to: string) => {
      const found = networks.filter(each => isNamed(each, to))
      const network = found.find(each => 'hostId' in each && each.hostId === hostId) ?? found[0]
      if (network !== undefined) return network.id
      const message = `The other site has no network "${to}". Choose one of its networks.`
      throw new ApiError('invalid_request', message, { details: { field: 'networkMappings' } })
    }
    return {
      networkNames: [...new Set(networks.map(each => each.name))].sort(),
      networkMappings: networkMappings.map(({ from, to }) => ({
        from,
        networkId: to && idOf(to),
        testNetworkId: null,
      })),
    }
  })

  sites.handle(
    TARGET.takeOver,
    async ({ standbyId, networkMappings, requestor, ...options }, caller) => {
      const siteId = requireAdministrator(context, caller.siteId)
      const groups = [{ standbyVmIds: [standbyId], waitForAgents: true, delaySeconds: 0 }]
      const [member] = selectVms('planned', await membersOf(context, groups), undefined)
      if (member?.siteId !== siteId) throw new ApiError('not_found', 'The other site has no replica of this VM.')
      const vm = newRunVm('planned', member)
      const run = {
        id: newId(),
        type: 'planned' as const,
        requestor: `${requestor}@${caller.name}`,
        startedAt: new Date().toISOString(),
        vms: [vm],
      }
      const receive = async (task: TaskContext) => {
        const execution = createExecution(context, run, { groups, networkMappings, byName: true }, task, () => {})
        await attempt(execution, { ...options, bootSeconds: arrivalSeconds })
        execution.requireSuccess()
        if ((await takeovers.get(standbyId))?.attemptId !== run.id)
          throw new ApiError(
            'illegal_state',
            'Another failover has taken the VM over, perhaps without its last writes.',
          )
      }
      const spec = { kind: 'vm.receive', title: `Receive ${vm.name} from the site ${caller.name}`, targets: [] }
      await succeeded(
        context,
        await core.tasks.start({ ...spec, requestor: run.requestor, cancellable: true }, receive),
        caller.signal,
      )
      return { message: vm.message, isConfirmed: options.start && vm.status === 'succeeded' }
    },
    { hostOf: async ({ standbyId }) => (await findStandby(context, standbyId))?.hostId },
  )

  return {
    failOver: attempt,
    async settleAll() {
      for (const { id, value } of await takeovers.records.listReadable()) if (value.status !== 'done') settler.wake(id)
    },
  }
}

export type Target = ReturnType<typeof serveTarget>
