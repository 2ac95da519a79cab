import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** Shuts down all guests before their host goes down. */
export interface GuestShutdownPort {
  /** Resolves when no VM is running; rejects only when the task is cancelled. */
  end(hostId: string, task: Pick<TaskContext, 'signal' | 'log' | 'progress'>): Promise<void>
}
