import { setTimeout as pause } from 'node:timers/promises'

export interface UntilOptions {
  /** Timeout in milliseconds. Default 60 seconds. */
  deadlineMs?: number
  /** Polling interval in milliseconds. Default 200. */
  everyMs?: number
}

/**
 * Polls `check` until it returns something other than undefined, null or false, and returns that. After the timeout it
 * throws with `what`, the last error and the elapsed time. Errors of `check` count as "not yet", so that a starting
 * service is no failure.
 */
export async function until<T>(
  what: string,
  check: () => Promise<T | undefined | null | false> | T | undefined | null | false,
  { deadlineMs = 60_000, everyMs = 200 }: UntilOptions = {},
): Promise<T> {
  const started = performance.now()
  let last: unknown
  for (;;) {
    try {
      const found = await check()
      if (found !== undefined && found !== null && found !== false) return found
      last = undefined
    } catch (error) {
      last = error
    }
    const waited = performance.now() - started
    if (waited > deadlineMs) {
      const seconds = Math.round(waited / 1000)
      throw new Error(`not within ${seconds} s: ${what}${last === undefined ? '' : ` (${String(last)})`}`, {
        cause: last,
      })
    }
    await pause(everyMs)
  }
}

/** Rejects when a promise takes longer than `deadlineMs`; the underlying work is not stopped. */
export async function within<T>(what: string, deadlineMs: number, work: Promise<T>): Promise<T> {
  const alarm = new AbortController()
  const late = pause(deadlineMs, undefined, { signal: alarm.signal }).then(() => {
    throw new Error(`not within ${Math.round(deadlineMs / 1000)} s: ${what}`)
  })
  try {
    return await Promise.race([work, late])
  } finally {
    late.catch(() => {})
    alarm.abort()
  }
}
