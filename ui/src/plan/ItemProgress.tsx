import { useQueries } from '@tanstack/react-query'
import type { Task } from '../../../mgmt/api-types.ts'
import { queries } from '../api/queries.ts'
import { isOpen, TASK_TONES, taskShare } from '../api/task-state.ts'
import { CancelTask } from '../components/TaskRow.tsx'
import { ProgressBar } from '../ui/ProgressBar.tsx'
import { StateBadge } from '../ui/StateBadge.tsx'
import type { PlanItem } from './plan.ts'

/** Events update the tasks. They are also polled in case one is missed: together about once a second. */
export function useTasks(taskIds: readonly string[]): ReadonlyMap<string, Task> {
  const ids = [...new Set(taskIds)]
  const results = useQueries({
    queries: ids.map(id => ({
      ...queries.task(id),
      refetchInterval: ({ state }: { state: { data?: Task | undefined } }) =>
        state.data && !isOpen(state.data) ? false : Math.min(ids.length, 15) * 1000,
    })),
  })
  return new Map(results.flatMap(({ data }) => (data ? [[data.id, data] as const] : [])))
}

/** One line of a plan that is being carried out. */
export function ItemProgress({ item, task }: { item: Omit<PlanItem, 'id'>; task: Task | undefined }) {
  const { name, detail, status, taskId } = item
  const badge = task ? TASK_TONES[task.status] : taskId === undefined ? status : TASK_TONES.pending
  const message = task?.error?.message ?? status?.message
  const share = task?.status === 'running' ? taskShare(task) : null
  return (
    <div className="flex flex-col gap-1 py-1">
      <div className="flex min-h-6 items-center gap-2">
        <span className="min-w-0 flex-1 wrap-anywhere text-ink-2">{detail ? `${name} (${detail})` : name}</span>
        {share !== null && <span className="num text-xs text-ink-2">{Math.round(share * 100)} %</span>}
        {badge && <StateBadge tone={badge.tone} label={badge.label} busy={task?.status === 'running'} />}
        {task && isOpen(task) && <CancelTask task={task} />}
      </div>
      {task?.status === 'running' && <ProgressBar label={`Progress of ${task.title}`} value={share} />}
      {message && <p className="text-pretty text-bad">{message}</p>}
    </div>
  )
}
