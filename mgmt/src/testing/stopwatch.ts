const TICK_MS = 100

/**
 * Measures how long this process waits for its own timers and sockets. It counts the ticks of a timer, so that a pause
 * caused by other programs counts as one tick, however long it is.
 */
export function stopwatch(): Disposable & { waitedMs(): number } {
  let ticks = 0
  const timer = setInterval(() => ticks++, TICK_MS)
  return { waitedMs: () => ticks * TICK_MS, [Symbol.dispose]: () => clearInterval(timer) }
}
