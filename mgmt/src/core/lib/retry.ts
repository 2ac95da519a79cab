import { setTimeout as delay } from 'node:timers/promises'

export interface Attempts {
  /** The pause between two attempts. */
  everyMs: number
  /** If set, the pause doubles up to this. */
  maxEveryMs?: number | undefined
  /** No pause lasts beyond this time from now, and the attempt after it is the last. */
  forMs?: number | undefined
  /** The largest number of attempts. */
  attempts?: number | undefined
  /** Ends a pause, and rejects with its reason. */
  signal?: AbortSignal | undefined
}

/** Returns a function that pauses before a further attempt, or returns `false` when there is none. */
function pauses({ everyMs, maxEveryMs = everyMs, forMs = Infinity, attempts = Infinity, signal }: Attempts) {
  const end = performance.now() + forMs
  let made = 0
  return async (): Promise<boolean> => {
    const leftMs = end - performance.now()
    made += 1
    if (made >= attempts || leftMs <= 0) return false
    const pauseMs = Math.min(everyMs * 2 ** Math.min(made - 1, 30), maxEveryMs, leftMs)
    await delay(pauseMs, undefined, { signal }).catch(() => signal?.throwIfAborted())
    return true
  }
}

/** Repeats `work` while it throws an error that `when` accepts, by default any. Rejects with the last error. */
export async function retry<T>(work: () => Promise<T>, how: Attempts & { when?(error: unknown): boolean }): Promise<T> {
  const pause = pauses(how)
  for (;;) {
    try {
      return await work()
    } catch (error) {
      if (how.when?.(error) === false || !(await pause())) throw error
    }
  }
}

type Nothing = false | null | undefined

/** Repeats `check` until it returns something other than `false`, `null` or `undefined`. Returns `undefined` when the time is up. */
export async function pollUntil<T>(
  check: () => T | Nothing | Promise<T | Nothing>,
  how: Attempts,
): Promise<T | undefined> {
  const pause = pauses(how)
  do {
    const result = await check()
    if (result !== false && result !== null && result !== undefined) return result
  } while (await pause())
  return undefined
}
