import type { Service } from '../../core/api/ports.ts'
import type { FeatureContext, Ports } from '../../feature.ts'
import { judgeAbsence } from './rolling.absence.rules.ts'
import { isActive, titleOf } from './rolling.rules.ts'
import type { Plan } from './rolling.schema.ts'
import type { PlanStore } from './rolling.store.ts'
import { followPlan } from './rolling.task.ts'
import { createTurn, type OwnHost } from './rolling.turn.ts'

const POLL_MS = 5_000

/** Carries on the plan of the cluster on this host, also after it was restarted. */
export interface RollingWorker extends Service {
  /** Starts the task that shows a plan, or continues it after a restart of this host. */
  showTask(plan: Plan): Promise<void>
}

export function createRollingWorker(
  { core }: Pick<FeatureContext, 'core'>,
  ports: Pick<Ports, 'cluster'>,
  plans: PlanStore,
  host: OwnHost,
  pollMs = POLL_MS,
): RollingWorker {
  const workers = core.workers.group()
  const turn = createTurn(host, plans, core.log)

  /** One step of this host, or a check of the one whose turn it is. Resolves with whether there is more to do. */
  const work = async (): Promise<boolean> => {
    const stored = await plans.get()
    if (stored === undefined) return false
    if (turn.isDue(stored.plan)) {
      await turn.step(stored)
      return true
    }
    if (!isActive(stored.plan)) return false
    const { members } = await ports.cluster.get()
    const next = judgeAbsence(stored.plan, members, { hostId: core.hostId, now: Date.now() })
    if (next !== undefined) await plans.put(next, stored.revision)
    return true
  }

  const showTask = async (plan: Plan) => {
    const spec = { kind: 'cluster.rolling-restart', title: titleOf(plan), targets: [], requestor: plan.requestor }
    await core.tasks.start({ ...spec, cancellable: true, continues: plan.taskId }, async task => {
      await followPlan(plans, task, () => core.tasks.cancel(plan.taskId))
    })
  }
  /** The end of this service has interrupted it. */
  const isInterrupted = ({ taskId, taskHostId }: Plan): boolean => {
    if (taskHostId !== core.hostId) return false
    try {
      return core.tasks.get(taskId).error?.code === 'interrupted'
    } catch {
      // The service stopped between storing the plan and the task.
      return true
    }
  }

  return {
    showTask,
    async start() {
      const plan = (await plans.get())?.plan
      if (plan !== undefined && isInterrupted(plan)) await showTask(plan)
      const { wake } = workers.add('rolling-restart', {
        title: 'Continuing a rolling restart or update',
        everyMs: pollMs,
        retryMs: pollMs,
        maxRetryMs: pollMs,
        atOnce: true,
        run: async ({ again }) => again((await work()) ? pollMs : Number.POSITIVE_INFINITY),
      })
      await plans.follow(() => wake(), { signal: workers.signal, log: core.log })
    },
    close: workers.close,
  }
}
