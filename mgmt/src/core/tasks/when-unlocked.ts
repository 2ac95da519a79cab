import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../api/errors.ts'
import type { TaskContext } from './task-engine.ts'

const POLL_MS = 500

/**
 * Runs a step of a task, and repeats it while another task has locked the resource `name`. A client can wait when its
 * request is refused with `locked`, but not once it has been accepted. Polls, because the lock may be on another host.
 */
export async function whenUnlocked<T>(
  name: string,
  { signal, log }: Pick<TaskContext, 'signal' | 'log'>,
  step: () => Promise<T>,
  waitMs = 300_000,
): Promise<T> {
  const end = performance.now() + waitMs
  for (let attempt = 0; ; attempt++) {
    try {
      return await step()
    } catch (error) {
      if (!(error instanceof ApiError) || error.code !== 'locked' || performance.now() > end) throw error
    }
    if (attempt === 0) log(`Waiting for another task on ${name}`)
    await delay(POLL_MS, undefined, { signal }).catch(() => signal.throwIfAborted())
  }
}
