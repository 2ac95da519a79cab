import type { TaskContext } from '../../core/tasks/task-engine.ts'

/** The running VMs of other hosts that shut down at the same time. They count for the order. */
export type GuestsElsewhere = () => Promise<{ startPosition?: number | undefined }[]>

/** Shuts down all guests before their host goes down. */
export interface GuestShutdownPort {
  /** Resolves when no VM is running; rejects only when the task is cancelled. */
  end(
    hostId: string,
    task: Pick<TaskContext, 'signal' | 'log' | 'progress'>,
    elsewhere?: GuestsElsewhere,
  ): Promise<void>
}
