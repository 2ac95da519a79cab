import { setTimeout as delay } from 'node:timers/promises'
import type { Service } from '../../core/api/ports.ts'
import type { FeatureContext, Ports } from '../../feature.ts'
import { judgeAbsence } from './rolling.absence.rules.ts'
import { isActive, titleOf } from './rolling.rules.ts'
import type { Plan } from './rolling.schema.ts'
import type { PlanStore, StoredPlan } from './rolling.store.ts'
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
  const closing = new AbortController()
  const { signal } = closing
  const turn = createTurn(host, plans, core.log)
  let changed = Promise.withResolvers<void>()
  let working: Promise<void> = Promise.resolve()

  /** One step of this host, or a look at the one whose turn it is. Resolves with whether there is more to do. */
  const work = async (stored: StoredPlan): Promise<boolean> => {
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
  const run = async () => {
    let failure = ''
    while (!signal.aborted) {
      const { promise } = changed
      let hasMore = true
      try {
        const stored = await plans.get()
        hasMore = stored !== undefined && (await work(stored))
        failure = ''
      } catch (error) {
        // Without quorum nothing can be stored; the step is repeated.
        if (String(error) !== failure) core.log.warn({ err: error }, 'the restart of all hosts waits')
        failure = String(error)
        await delay(pollMs, undefined, { signal }).catch(() => {})
      }
      const later = new AbortController()
      const waiting = hasMore ? [promise, delay(pollMs, undefined, { signal: later.signal })] : [promise]
      await Promise.race(waiting).catch(() => {})
      later.abort()
    }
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
      const note = () => {
        changed.resolve()
        changed = Promise.withResolvers<void>()
      }
      await plans.follow(note, { signal, log: core.log })
      working = run()
    },
    async close() {
      closing.abort()
      changed.resolve()
      await working
    },
  }
}
