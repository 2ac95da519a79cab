import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import { CANCELLED, type TaskContext } from '../../core/tasks/task-engine.ts'
import { describeTurn, progressOf, stopPlan } from './rolling.rules.ts'
import type { PlanStore } from './rolling.store.ts'

/** How often a task reads the plan. */
const POLL_MS = 1_000

/**
 * Shows the plan as one task, on the host that has received the request. The hosts work on it themselves, also while this
 * one restarts. Cancelling the task stops the plan when the current host is done. `cancel` marks the task as cancelled.
 */
export async function followPlan(
  plans: PlanStore,
  { taskId, signal, log, progress }: TaskContext,
  cancel: () => void,
): Promise<void> {
  const logged = new Map<string, string>()
  for (;;) {
    const plan = (await plans.get())?.plan
    if (plan?.taskId !== taskId) return log('The list of hosts was discarded')
    for (const host of plan.hosts) {
      const line = describeTurn(host)
      if (logged.get(host.id) !== line && host.since !== null) log(line)
      logged.set(host.id, line)
    }
    const { done, total } = progressOf(plan)
    progress(done, total)
    if (plan.status === 'succeeded') return
    if (plan.status === 'stopped') {
      const { error, hosts } = plan
      const name = hosts.find(({ id }) => id === error?.hostId)?.name ?? 'A host'
      if (error !== null) throw new ApiError('illegal_state', `${name}: ${error.message}`)
      cancel()
      throw CANCELLED
    }
    if (signal.aborted) {
      if (signal.reason !== CANCELLED) throw signal.reason
      if (plan.status === 'running') await plans.change(stopPlan)
    }
    await delay(POLL_MS, undefined, signal.aborted ? {} : { signal }).catch(() => {})
  }
}
