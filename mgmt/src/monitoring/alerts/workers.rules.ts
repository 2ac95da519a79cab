import type { WorkerState } from '../../core/workers/worker.schema.ts'
import { FAILING_MS } from './failing-checks.ts'
import { failedCheck, type Problem } from './problems.rules.ts'

/**
 * One alert for all the workers of a host that keep failing, because they usually have the same cause. The errors stay in
 * the health report: they may contain details that do not belong in a notification.
 *
 * Much work fails without quorum, which has an alert of its own, and may wait long for its next attempt. So only failures
 * after `readOnlyAt` count, the last time at which the cluster was read-only.
 */
export function workerProblems(
  host: { id: string; name: string },
  workers: readonly WorkerState[],
  { now, readOnlyAt }: { now: number; readOnlyAt: number },
): Problem[] {
  const keepsFailing = ({ raisesAlert, failingSince, lastError }: WorkerState) => {
    if (!raisesAlert || failingSince === null || lastError === null) return false
    return Date.parse(lastError.at) > readOnlyAt && now - Math.max(Date.parse(failingSince), readOnlyAt) >= FAILING_MS
  }
  const titles = workers.filter(keepsFailing).map(({ title }) => title)
  if (titles.length === 0) return []
  return [
    {
      ...failedCheck(host, 'background work', ''),
      severity: 'warning',
      title: `Background work keeps failing on ${host.name}`,
      message: `${[...new Set(titles)].sort().join('. ')}. The host keeps trying. For the errors, open Service health on its Logs tab.`,
      raiseAfter: 0,
    },
  ]
}
