import type { WorkerState } from '../core/workers/worker.schema.ts'
import { FAILING_MS } from './failing-checks.ts'
import { failedCheck, type Problem } from './problems.rules.ts'

/**
 * One alert for all the workers of a host that keep failing, because they usually have the same cause. The errors stay in
 * the health report: they may contain details that do not belong in a notification.
 */
export function workerProblems(
  host: { id: string; name: string },
  workers: readonly WorkerState[],
  now: number,
): Problem[] {
  const titles = workers
    .filter(
      ({ raisesAlert, failingSince }) =>
        raisesAlert && failingSince !== null && now - Date.parse(failingSince) >= FAILING_MS,
    )
    .map(({ title }) => title)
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
