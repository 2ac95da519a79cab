import { ApiError } from '../../core/api/errors.ts'
import { repeatEvery } from '../../core/lib/repeat.ts'
import type { Space } from '../storage.driver.ts'
import { reserveReached, usableBytesIn } from '../storage.rules.ts'

const CHECK_MS = 500

/**
 * Runs work that fills a pool, and aborts it with `no_space` when only the reserve for running VMs is left, since other
 * writers may have used space since it started. With `mayHang`, it is also aborted when the pool goes offline.
 */
export async function aboveReserve<T>(
  space: () => Promise<Space>,
  signal: AbortSignal,
  work: (signal: AbortSignal) => Promise<T>,
  { mayHang = false } = {},
): Promise<T> {
  const full = new AbortController()
  using _check = repeatEvery(CHECK_MS, async () => {
    const found = await space().catch(error => {
      if (mayHang) full.abort(error)
      // When the pool does not respond, other work fails with its own error.
      return undefined
    })
    if (found !== undefined && usableBytesIn(found) === 0) full.abort(reserveReached())
  })
  try {
    return await work(AbortSignal.any([signal, full.signal]))
  } catch (error) {
    if (full.signal.reason instanceof ApiError && !signal.aborted) throw full.signal.reason
    throw error
  }
}
