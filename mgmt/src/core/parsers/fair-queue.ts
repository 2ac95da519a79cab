import { ApiError } from '../api/errors.ts'

interface Job {
  bytes: number
  start(): void
}

/** Runs one job at a time. Callers take turns, so each waits for at most one job of every other caller. */
export function createFairQueue(maxWaitingBytes: number) {
  /** In the order of their turns. The caller of the running job stays first until that has ended. */
  const waiting = new Map<string, Job[]>()

  const endTurn = (caller: string) => {
    const rest = waiting.get(caller)?.slice(1) ?? []
    waiting.delete(caller)
    if (rest.length > 0) waiting.set(caller, rest)
    waiting.values().next().value?.[0]?.start()
  }

  /** Throws `rate_limited` when the caller's earlier jobs hold too much memory. */
  return async <T>(caller: string, bytes: number, work: () => Promise<T>): Promise<T> => {
    const own = waiting.get(caller) ?? []
    if (own.reduce((sum, job) => sum + job.bytes, 0) > maxWaitingBytes)
      throw new ApiError('rate_limited', 'Too many of your requests are waiting. Try again when they have finished.')
    const { promise, resolve } = Promise.withResolvers<void>()
    if (waiting.size === 0) resolve()
    waiting.set(caller, [...own, { bytes, start: resolve }])
    await promise
    try {
      return await work()
    } finally {
      endTurn(caller)
    }
  }
}
