import type { WorkerSpec } from './workers.ts'

export type Timing = Pick<WorkerSpec, 'everyMs' | 'keepsRate' | 'pauseMs' | 'retryMs' | 'maxRetryMs'>

const RETRY_MS = 1_000
const MAX_RETRY_MS = 30_000

/** The time after the n-th failure in a row. */
export function backoffMs({ everyMs, retryMs, maxRetryMs }: Timing, failures: number): number {
  const first = retryMs ?? Math.min(RETRY_MS, everyMs ?? RETRY_MS)
  return Math.min(first * 2 ** (failures - 1), maxRetryMs ?? Math.max(MAX_RETRY_MS, first, everyMs ?? 0))
}

/** The time after a successful run that took `tookMs`. A slow worker still rests, so it cannot take a whole CPU. */
export const restMs = ({ everyMs = Number.POSITIVE_INFINITY, keepsRate }: Timing, tookMs: number): number =>
  Math.max(everyMs - tookMs, keepsRate ? 0 : everyMs / 4)
