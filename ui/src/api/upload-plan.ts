/** A part of a file in bytes, from `start` to `end` (exclusive). */
export type Chunk = { start: number; end: number }

/** Large enough for a fast connection, small enough to repeat. */
export const CHUNK_BYTES = 8 * 1024 * 1024
/** Smaller chunks would be too slow; a proxy that refuses even these is reported. */
export const MIN_CHUNK_BYTES = 64 * 1024

/**
 * Chunk size after some consecutive failures: on a slow connection, a proxy may time out before `limit` bytes are sent.
 */
export function chunkBytesAfter(failures: number, limit = CHUNK_BYTES): number {
  return Math.max(MIN_CHUNK_BYTES, limit / 2 ** failures)
}

/** The next chunk at `offset`; null when the upload is complete. */
export function nextChunk(offset: number, size: number, chunkBytes = CHUNK_BYTES): Chunk | null {
  if (offset >= size) return null
  return { start: offset, end: Math.min(size, offset + chunkBytes) }
}

/** Delay before retry number `attempt` (from 1), in milliseconds; null when there are no more retries. */
export function retryDelay(attempt: number): number | null {
  const MAX_ATTEMPTS = 6
  return attempt > MAX_ATTEMPTS ? null : Math.min(15_000, 500 * 2 ** (attempt - 1))
}

/** Transfer rate of the last seconds, from samples of time (ms) and bytes; null until it can be calculated. */
export function transferRate(samples: readonly { at: number; bytes: number }[]): number | null {
  const first = samples[0]
  const last = samples.at(-1)
  if (!first || !last || last.at - first.at < 500) return null
  return ((last.bytes - first.bytes) / (last.at - first.at)) * 1000
}
