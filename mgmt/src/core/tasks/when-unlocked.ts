import { ApiError } from '../api/errors.ts'
import { retry } from '../lib/retry.ts'
import type { TaskContext } from './task-engine.ts'

const POLL_MS = 500

const isLocked = (error: unknown) => error instanceof ApiError && error.code === 'locked'

/** Resolves with undefined when a lock refuses `step`, for a caller that has other work to do, and comes back later. */
export async function unlessLocked<T>(step: Promise<T>): Promise<T | undefined> {
  try {
    return await step
  } catch (error) {
    if (isLocked(error)) return undefined
    throw error
  }
}

/**
 * Runs a step of a task, and repeats it while another task has locked the resource `name`. A client can wait when its
 * request is refused with `locked`, but not once it has been accepted. This polls, and is meant for locks on other hosts:
 * `Locks.whenFree` waits for those of this one.
 */
export async function whenUnlocked<T>(
  name: string,
  { signal, log }: Pick<TaskContext, 'signal' | 'log'>,
  step: () => Promise<T>,
  waitMs = 300_000,
): Promise<T> {
  let isWaiting = false
  const when = (error: unknown) => {
    if (isLocked(error) && !isWaiting) log(`Waiting for another task on ${name}`)
    isWaiting = true
    return isLocked(error)
  }
  return await retry(step, { everyMs: POLL_MS, forMs: waitMs, signal, when })
}
