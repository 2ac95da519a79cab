import type { Task, TaskStatus } from '../../../mgmt/api-types.ts'
import type { Tone } from '../ui/Badge.tsx'

/** Colour and label of each status. */
export const TASK_TONES: Record<TaskStatus, { tone: Tone; label: string }> = {
  pending: { tone: 'neutral', label: 'Waiting' },
  running: { tone: 'info', label: 'Running' },
  succeeded: { tone: 'ok', label: 'Done' },
  failed: { tone: 'bad', label: 'Failed' },
  cancelled: { tone: 'neutral', label: 'Cancelled' },
}

/** True while a task is pending or running. */
export function isOpen(task: Pick<Task, 'status'>): boolean {
  return task.status === 'pending' || task.status === 'running'
}

/** Progress of a task from 0 to 1; null when not reported. */
export function taskShare(task: Pick<Task, 'progress' | 'status'>): number | null {
  if (task.status === 'succeeded') return 1
  const { progress } = task
  return progress === null || progress.total <= 0 ? null : Math.min(1, progress.done / progress.total)
}

/** Duration of a task up to `now` (milliseconds); null when it has not started. */
export function taskSeconds(task: Pick<Task, 'startedAt' | 'endedAt'>, now: number): number | null {
  if (task.startedAt === null) return null
  const end = task.endedAt === null ? now : Date.parse(task.endedAt)
  return Math.max(0, (end - Date.parse(task.startedAt)) / 1000)
}
