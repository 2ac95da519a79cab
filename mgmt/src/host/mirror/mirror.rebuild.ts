import { setTimeout as delay } from 'node:timers/promises'
import { ApiError } from '../../core/api/errors.ts'
import type { TaskContext } from '../../core/tasks/task-engine.ts'
import type { MirrorArray } from './array.rules.ts'
import { rebuildOf, stateOf } from './mirror.rules.ts'

/**
 * The kernel resumes an interrupted rebuild after a moment, so it only counts as stopped after this many idle reads.
 */
const IDLE_READS = 3

/**
 * Follows a rebuild until the array is complete, however long that takes. Rejects when it stops early, and when the
 * task is aborted; the rebuild then continues in the kernel.
 */
export async function followRebuild(
  read: () => Promise<MirrorArray | null>,
  context: Pick<TaskContext, 'progress' | 'signal'>,
  everyMs: number,
): Promise<void> {
  let idle = 0
  let total = 0
  for (;;) {
    const array = await read()
    const rebuild = array === null ? null : rebuildOf(array)
    if (array !== null && stateOf(array) === 'healthy') {
      if (total > 0) context.progress(total, total, 'bytes')
      return
    }
    if (rebuild === null) idle += 1
    else {
      idle = 0
      total = rebuild.totalBytes
      context.progress(Math.min(rebuild.doneBytes, total), total, 'bytes')
    }
    if (idle >= IDLE_READS) {
      throw new ApiError(
        'illegal_state',
        'The rebuild stopped, and the mirror is degraded again. The new disk may have failed, or the other could not be read. Check the kernel log, then use another disk.',
      )
    }
    await delay(everyMs, undefined, { signal: context.signal })
  }
}
