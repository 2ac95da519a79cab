import { setTimeout as delay } from 'node:timers/promises'

const POLL_MS = 2_000

/**
 * Polls the cluster until `isDone`; resolves with false on timeout. On a slow host the pauses are longer, because
 * polling takes CPU time from the daemons that are starting.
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
