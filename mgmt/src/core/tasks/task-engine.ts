import type { ResourceRef } from '../api/common.schema.ts'
import { ApiError } from '../api/errors.ts'
import type { Admission, Locks } from './locks.ts'
import type { Task } from './task.schema.ts'

/** The context of a running task. All calls are cheap; progress is persisted and published at a limited rate. */
export interface TaskContext {
  readonly taskId: string
  /** Aborted when the task is cancelled or the service stops. */
  readonly signal: AbortSignal
  log(message: string): void
  progress(done: number, total: number, unit?: 'steps' | 'bytes'): void
  /** Releases the locks on the targets early, when the remaining work takes long and does not affect other tasks. */
  unlock(): void
}

/** What the function that runs a whole task can do in addition. */
export interface TaskControl extends TaskContext {
  /** Shows the task as `pending` while it waits in a queue. It keeps its locks, and can be cancelled. */
  setQueued(isQueued: boolean): void
  /** Waits for the locks that `unlock` has released, and takes them again. Throws if the task is no longer admitted. */
  relock(): Promise<void>
}

/** Abort reason of a cancelled task; when the service stops, it is a different one. A superseded task throws it. */
export const CANCELLED = new ApiError('illegal_state', 'The task was cancelled')

export interface TaskSpec extends Admission {
  /** Dotted verb, for example `vm.create`. */
  kind: string
  /** One line for the user: "Create virtual machine web-1". */
  title: string
  targets: ResourceRef[]
  /** User or token that requested it; `system` for tasks of the service itself. */
  requestor: string
  cancellable?: boolean
  /** Id of an interrupted task that this one resumes, under the same id. */
  continues?: string
}

/**
 * Runs long operations. A task is persisted before `start` returns, and holds an exclusive lock on its targets until it
 * ends or calls `unlock`: another change to one of them is refused with `locked` (423), naming the holder. A task that
 * was interrupted by a crash becomes `failed` with the code `interrupted` on the next start, and its feature then
 * cleans up (records in the phase `creating` are removed, `deleting` is completed).
 */
export interface TaskEngine extends Locks {
  start(spec: TaskSpec, run: (context: TaskControl) => Promise<void>): Promise<Task>
  /** Resolves with the ended task. `signal` ends the wait, not the task. */
  wait(taskId: string, signal?: AbortSignal): Promise<Task>
  /** Cancels the task that has locked a resource, if it is of one of these kinds, and waits for its end. */
  preempt(targetId: string, ...kinds: string[]): Promise<void>
  /** Cancels a task. Throws `not_found`, `illegal_state`. */
  cancel(id: string): Task
}
