import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** The running VMs of other hosts that shut down at the same time. They count for the order. */
export type GuestsElsewhere = () => Promise<{ startPosition?: number | undefined }[]>

type Work = Pick<TaskContext, 'signal' | 'log' | 'progress'>

/** Shuts down all guests before their host goes down. */
export interface GuestShutdownPort {
  /**
   * For planned work. Resolves when no VM is running. Without `force`, it stops no guest, and throws `illegal_state`
   * for those that do not shut down.
   */
  end(hostId: string, task: Work, options: { force: boolean }): Promise<void>
  /** Stops the guests that are still running at the timeout. Rejects only when the task is cancelled. */
  endBeforePowerFails(hostId: string, task: Work, elsewhere: GuestsElsewhere): Promise<void>
}
