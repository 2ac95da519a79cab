import { repeatEvery } from './repeat.ts'

const STEP_MS = 250

/**
 * Calls `late` when another host or a storage system has had `ms` to respond; returns a function that cancels that. Time
 * in which this process did not run hardly counts: after such a pause, timers fire before the responses that arrived in
 * it are read.
 */
export function responseTimeout(ms: number, late: () => void): () => void {
  let steps = Math.ceil(ms / STEP_MS)
  const { stop } = repeatEvery(STEP_MS, () => {
    if (--steps > 0) return
    stop()
    late()
  })
  return stop
}
