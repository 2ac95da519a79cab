import type { Task } from './task.schema.ts'
import { CANCELLED, type TaskEngine } from './task-engine.ts'

/** Starts a task, and hands out the outcome of the work that it passes to `keep`, once its locks are released. */
export async function withResult<T>(
  tasks: Pick<TaskEngine, 'wait'>,
  start: (keep: (work: Promise<T>) => Promise<void>) => Promise<Task>,
): Promise<{ task: Task; result: Promise<T> }> {
  let outcome: Promise<T> | undefined
  const task = await start(async work => {
    outcome = work
    await work
  })
  const result = tasks.wait(task.id).then(() => outcome ?? Promise.reject(CANCELLED))
  // The task shows the error, so a caller may ignore it.
  result.catch(() => {})
  return { task, result }
}
