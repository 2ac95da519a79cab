import { setTimeout as delay } from 'node:timers/promises'

const POLL_MS = 2_000

/**
 * Asks the cluster until `isDone`; resolves with false when the time is over. On a slow host the pauses are longer,
 * because asking takes processor time from the daemons that are starting.
 */
export async function poll(isDone: () => Promise<boolean>, deadlineMs: number, signal?: AbortSignal): Promise<boolean> {
  const deadline = Date.now() + deadlineMs
  while (Date.now() < deadline) {
    const asked = Date.now()
    if (await isDone()) return true
    await delay(Math.max(POLL_MS, 2 * (Date.now() - asked)), undefined, { signal })
  }
  return false
}
