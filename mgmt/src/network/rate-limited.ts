import { setTimeout as delay } from 'node:timers/promises'

/** Runs `work` after every request, with a pause between two runs. Requests in the meantime share the next run. */
export function rateLimited(work: () => Promise<void>, pauseMs: number, signal: AbortSignal) {
  let running: Promise<void> | undefined
  let isDue = false
  let startedAt = Number.NEGATIVE_INFINITY
  const run = async () => {
    while (isDue) {
      const pause = Math.max(0, startedAt + pauseMs - performance.now())
      if (pause > 0) await delay(pause, undefined, { signal }).catch(() => {})
      if (signal.aborted) return
      isDue = false
      startedAt = performance.now()
      await work()
    }
  }
  return {
    request(): Promise<void> {
      isDue = true
      running ??= run().finally(() => {
        running = undefined
      })
      return running
    },
    idle: async () => await running,
  }
}
