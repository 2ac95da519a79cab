import type { ApiFailure } from './errors.ts'

export interface Attempt {
  method: string
  /** A second arrival would have a second effect. */
  once: boolean
  /** This attempt or an earlier one may have taken effect. */
  lost: boolean
}

/**
 * Where a failed request is repeated, if at all. Each host stores its own idempotency keys, so a POST that may have
 * taken effect is only repeated on the host that received it.
 */
export function nextAttempt(error: ApiFailure, { method, once, lost }: Attempt): 'same host' | 'next host' | undefined {
  if (once && (lost || error.code === 'unavailable')) return undefined
  switch (error.code) {
    case 'unreachable':
    case 'connection_lost':
    case 'unavailable':
      return lost && method === 'POST' ? 'same host' : 'next host'
    case 'locked':
      return 'same host'
    case 'rate_limited':
      return once ? undefined : 'same host'
    case 'illegal_state':
      // The first attempt is still in progress.
      return error.message.includes('Idempotency-Key') ? 'same host' : undefined
    default:
      return undefined
  }
}

export const pauseMs = (failures: number) => Math.min(3_000, 50 * 2 ** failures)
