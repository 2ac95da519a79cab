import { retry } from '../core/lib/retry.ts'
import type { TaskContext } from '../core/tasks/task-engine.ts'
import type { BackupContext } from './backup.context.ts'
import type { StoredTarget } from './backup.kind.ts'
import type { Operation, Repository } from './engine/engine.driver.ts'
import { failure, failureOf } from './engine/failure.rules.ts'

/** Pruning a large repository takes hours, and so does the first backup of a large VM. */
export const MAX_WAIT_MS = 6 * 3_600_000

/** Pauses that double, up to 32 times `firstMs`. */
export const backingOff = (firstMs: number, { signal }: TaskContext) => ({
  everyMs: firstMs,
  maxEveryMs: 32 * firstMs,
  signal,
})

/** Repeats `work` while the repository is locked. Its holder may be another installation, so nothing announces its end. */
export function whenUnlocked<T>(retryMs: number, task: TaskContext, work: () => Promise<T>): Promise<T> {
  let isLogged = false
  const when = (error: unknown) => {
    if (failureOf(error) !== 'busy') return false
    if (!isLogged) task.log(`Waiting. ${(error as Error).message.replace(/ Try again[^.]*\./, '')}`)
    isLogged = true
    return true
  }
  return retry(work, { ...backingOff(retryMs, task), forMs: MAX_WAIT_MS, when })
}

/** Like `whenUnlocked`. Each attempt opens the repository again, because its passphrase may have been changed. */
export const onRepository = <T>(
  { repositories, retryMs }: Pick<BackupContext, 'repositories' | 'retryMs'>,
  { config }: StoredTarget,
  task: TaskContext,
  work: (repository: Repository) => Promise<T>,
): Promise<T> => whenUnlocked(retryMs, task, async () => await work(await repositories.open(config)))

/** For work outside a task, which no user can cancel. */
export async function within<T>(ms: number, closing: AbortSignal, work: (operation: Operation) => Promise<T>) {
  const deadline = AbortSignal.timeout(ms)
  try {
    return await work({ signal: AbortSignal.any([closing, deadline]) })
  } catch (error) {
    throw deadline.aborted ? failure('unreachable') : error
  }
}
