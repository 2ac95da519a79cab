import { isDeepStrictEqual } from 'node:util'
import { readKind } from '../../core/kinds/kind-reader.ts'
import { findStandby, membersOf } from './members.ts'
import { HOST } from './operations.ts'
import { type PlanContext, reasonOf } from './plan.context.ts'
import { planKind, type StoredPlan } from './plan.kind.ts'
import type { RecoveryPlanVm } from './plan.schema.ts'
import type { Runs } from './runs/runs.ts'

const MAX_AGE_MS = 60_000
const CHECK_MS = 10_000

/**
 * Returns a function that lists the VMs of a plan, each with the reason why it could not fail over. That is the check of
 * a planned failover. It asks other hosts, so it runs in the background, when its last result is too old.
 */
export function createReadiness(context: PlanContext, runs: Pick<Runs, 'list'>) {
  const { core, sites } = context
  const results = new Map<string, { version: string; at: number; problems: Map<string, string> }>()

  /** An edit or a run outdates a result. Undefined during a failover, whose new VMs would be in their own way. */
  const versionOf = async ({ id, revision }: StoredPlan) => {
    const [last] = await runs.list(id)
    return last?.endedAt === null && last.type !== 'test' ? undefined : `${revision} ${last?.id}`
  }

  const worker = core.workers.addKeyed('plan-checks', {
    title: 'Checking whether recovery plans can fail over',
    mayHang: true,
    async run(planId, { signal }) {
      const plan = await readKind(core.store, planKind).get(planId)
      const version = plan && (await versionOf(plan))
      if (plan === undefined || version === undefined) return void results.delete(planId)
      const before = results.get(planId)
      if (before?.version === version && performance.now() - before.at < MAX_AGE_MS) return
      const { groups, networkMappings } = plan.config
      const problems = new Map<string, string>()
      for (const { id, status } of await membersOf(context, groups)) {
        const standby = status === 'ready' ? await findStandby(context, id) : undefined
        // Within a cluster, a failover creates no VM.
        if (standby === undefined || standby.config.replication?.siteId === null) continue
        const options = { hostId: standby.hostId, timeoutMs: CHECK_MS, signal }
        await sites.call(null, HOST.check, { standbyId: id, networkMappings }, options).catch(error => {
          signal.throwIfAborted()
          problems.set(id, reasonOf(context, error))
        })
      }
      results.set(planId, { version, at: performance.now(), problems })
      const shown = before?.version === version ? before.problems : new Map()
      if (!isDeepStrictEqual(problems, shown)) core.events.resource('recovery-plans', planId, 'updated')
    },
  })

  return async (plan: StoredPlan): Promise<RecoveryPlanVm[]> => {
    worker.wake(plan.id)
    const result = results.get(plan.id)
    const problems = result?.version === (await versionOf(plan)) ? result?.problems : undefined
    const members = await membersOf(context, plan.config.groups)
    return members.map(vm =>
      vm.status === 'ready' && problems?.has(vm.id) ? { ...vm, problem: problems.get(vm.id) } : vm,
    )
  }
}
