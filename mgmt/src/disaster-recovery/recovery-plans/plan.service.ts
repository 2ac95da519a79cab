import { ApiError } from '../../core/api/errors.ts'
import type { Requestor } from '../../core/api/ports.ts'
import { createResourceService } from '../../core/kinds/resource.service.ts'
import { checkLoss, type Intent } from '../../core/loss/check-loss.ts'
import { dataOfVm } from '../../vms/intent.rules.ts'
import { checkMappings } from '../standby/mappings.rules.ts'
import { lostSnapshots } from '../standby/replace.ts'
import type { StandbyService } from '../standby/standby.service.ts'
import type { Holders } from './holder/holders.ts'
import { findStandby, mappedNetworks, membersOf } from './members.ts'
import type { PlanContext } from './plan.context.ts'
import { planKind, type StoredPlan } from './plan.kind.ts'
import { checkPlan, isNamed, memberIdsOf, readinessProblem, runProblem, selectVms } from './plan.rules.ts'
import type {
  RecoveryPlan,
  RecoveryPlanConfig,
  RecoveryPlanFailover,
  RecoveryPlanReverse,
  RecoveryPlanTest,
  RecoveryPlanUndo,
  RecoveryPlanVm,
  RecoveryRun,
} from './plan.schema.ts'
import { createReadiness } from './readiness.ts'
import type { Execution } from './runs/execution.ts'
import { returnToPlans } from './runs/mirror.ts'
import { rehearse } from './runs/rehearsal.ts'
import { reverse } from './runs/reverse.ts'
import type { RunSpec, Runs } from './runs/runs.ts'
import { undo } from './runs/undo.ts'
import { takeoverStore } from './takeover.store.ts'
import type { Target } from './target.ts'

export type PlanService = ReturnType<typeof createPlanService>

/** `homeSiteId` is that of a user who has come through a link. */
export type Starter = Requestor & { homeSiteId?: string | undefined }

function summaryOf(run: RecoveryRun | undefined) {
  if (run === undefined) return null
  const { vms: _, ...summary } = run
  return summary
}

export function createPlanService(
  context: PlanContext,
  runs: Runs,
  target: Target,
  standbys: StandbyService,
  holders: Holders,
) {
  const readiness = createReadiness(context, standbys, runs)

  const check = async (config: RecoveryPlanConfig) => {
    checkMappings(config)
    const productionIds: (string | null)[] = []
    for (const id of memberIdsOf(config.groups)) {
      const standby = await findStandby(context, id)
      const networks = standby ? await mappedNetworks(context, standby, config.networkMappings) : []
      productionIds.push(...networks.map(each => each.networkId))
    }
    checkPlan(config, productionIds)
    return undefined
  }

  const viewOf = async (plan: StoredPlan): Promise<RecoveryPlan> => {
    const { id, name, config, createdAt, updatedAt } = plan
    const all = await runs.list(id)
    const lastTest = summaryOf(all.find(({ type }) => type === 'test'))
    const state = { ...(await readiness.ofPlan(plan, { isExact: true })), lastRun: summaryOf(all[0]), lastTest }
    return { id, name, config, state, createdAt, updatedAt }
  }

  const resources = createResourceService(context.core, planKind, {
    limit: { max: 100, advice: 'Delete one first.' },
    check: ({ config }) => check(config),
    view: plans => Promise.all(plans.map(viewOf)),
  })
  const { store } = resources

  type Spec = Omit<RunSpec, 'vms'> & Pick<RecoveryPlanTest, 'vms'> & { discardChanges?: boolean }
  const intentOf = async ({ type, discardChanges }: Spec, vms: readonly RecoveryPlanVm[]): Promise<Intent> => {
    if (type === 'undo' && discardChanges) {
      const losses = vms.flatMap(({ vmId, name }) => (vmId ? dataOfVm({ id: vmId, name }, 'The recent changes') : []))
      return { losses, accepts: ['data'] }
    }
    if (type !== 'planned' && type !== 'unplanned') return {}
    const standbys = await Promise.all(vms.map(({ id }) => findStandby(context, id)))
    return {
      losses: await lostSnapshots(
        context,
        standbys.filter(each => each !== undefined),
      ),
    }
  }

  const start = async (plan: StoredPlan, spec: Spec, by: Starter) => {
    if (spec.at !== undefined) {
      const message = 'A planned failover takes the last changes. For an earlier point, choose an unplanned one.'
      if (spec.type === 'planned') throw new ApiError('invalid_request', message, { details: { field: 'at' } })
    }
    const members = await membersOf(context, plan.config.groups)
    const vms = selectVms(spec.type, members, spec.vms)
    // A reversal also updates the plans at the sites of the VMs that are not selected.
    if (by.homeSiteId && members.some(({ siteId }) => siteId !== null && siteId !== by.homeSiteId))
      throw new ApiError('forbidden', 'This plan has VMs of a third site. Log in at the site of the plan to run it.')
    checkLoss(await intentOf(spec, vms))
    const takeovers = takeoverStore(context.core)
    // The VM of that failover has been deleted.
    for (const { id, status } of vms)
      if (status === 'ready' && (await takeovers.get(id))?.status === 'done') await takeovers.records.delete(id)
    return await runs.start(plan, { ...spec, vms }, by)
  }

  return {
    resources,
    withReadiness: readiness.ofStandby,
    runs: async (id: string) => await runs.list((await store.require(id)).id),

    async test(id: string, wanted: RecoveryPlanTest, by: Starter) {
      const plan = await store.require(id)
      // The mappings of its standby VMs may have changed since it was saved.
      await check(plan.config)
      return await start(
        plan,
        { ...wanted, type: 'test', keepPoints: false, work: execution => rehearse(execution, wanted) },
        by,
      )
    },

    async endTest(id: string) {
      const plan = await store.require(id)
      const [last] = await runs.list(id)
      if (last?.type !== 'test' || last.endedAt !== null)
        throw new ApiError('illegal_state', `No test of "${plan.name}" is running.`)
      await runs.requireIdle(plan, { endsTest: true })
    },

    async failOver(id: string, wanted: RecoveryPlanFailover, by: Starter) {
      const options = { ...wanted, start: true, bootSeconds: 0 }
      return await start(
        await store.require(id),
        { ...wanted, work: execution => target.failOver(execution, options) },
        by,
      )
    },

    async reverse(id: string, wanted: RecoveryPlanReverse, by: Starter) {
      const plan = await store.require(id)
      return await start(
        plan,
        { ...wanted, type: 'reverse', work: execution => reverse(context, holders, execution, plan, wanted) },
        by,
      )
    },

    async undo(id: string, wanted: RecoveryPlanUndo, by: Starter) {
      await returnToPlans(context)
      const work = (execution: Execution) => undo(context, execution, wanted)
      return await start(await store.require(id), { ...wanted, type: 'undo', work }, by)
    },

    async remove(id: string) {
      await runs.requireIdle(await store.require(id), { endsTest: true })
      await runs.forgetAll(id)
      await store.delete(id)
    },

    /** Undefined when there is no such screenshot. */
    async findScreenshot(id: string, wanted: { run: number; vm: string }) {
      const run = (await runs.list(id)).find(({ number }) => number === wanted.run)
      const vm = run?.vms.find(each => each.hasScreenshot && isNamed(each, wanted.vm))
      return run && vm && { runId: run.id, standbyId: vm.id, hostId: vm.hostId ?? undefined }
    },

    async problems() {
      const problems = (await store.list()).map(async plan => [
        runProblem(plan, (await runs.list(plan.id))[0]),
        readinessProblem(plan, (await readiness.ofPlan(plan)).vms),
      ])
      return (await Promise.all([...problems, readiness.problemsOfStandbys()]))
        .flat()
        .filter(problem => problem !== undefined)
    },
  }
}
