/**
 * Repeats a check for as long as one connection or operation lasts, which is too short and too frequent for a worker.
 * Runs never overlap, and the next run makes up for one that has failed.
 */
export function repeatEvery(ms: number, check: () => unknown): Disposable & { stop(): void } {
  let isRunning = false
  const timer = setInterval(async () => {
    if (isRunning) return
    isRunning = true
    try {
      await check()
    } catch {
      // A caller that cannot wait for the next run handles the failure in `check`.
    }
    isRunning = false
  }, ms).unref()
  const stop = () => clearInterval(timer)
  return { stop, [Symbol.dispose]: stop }
}
