import type { ReadOnlyDisk } from '../../system/nbd/server.ts'

const BLOCK_BYTES = 1024 ** 2
/** Each request needs a ticket from vCenter, so a reader that keeps going forward gets up to this many blocks with one. */
const MAX_BLOCKS_AHEAD = 8
const CACHED_BLOCKS = 32

/** A disk whose source is slow to respond: it reads whole blocks, and ahead of a reader that goes forward. */
export function withReadAhead(
  sizeBytes: number,
  fetch: (offset: number, length: number) => Promise<Buffer>,
): ReadOnlyDisk {
  /** By offset, the least recently used first. */
  const cache = new Map<number, Promise<Buffer>>()

  /** The number of blocks from `offset` on, in that direction, that are all cached or all missing. */
  const runOf = (isCached: boolean, offset: number, step: number, max: number) => {
    let count = 0
    while (count < max && cache.has(offset + count * step) === isCached) count += 1
    return count
  }

  /** Fetches up to `max` missing blocks with one request. */
  const load = (offset: number, max: number) => {
    const length = Math.min(runOf(false, offset, BLOCK_BYTES, max) * BLOCK_BYTES, sizeBytes - offset)
    if (length <= 0) return
    const range = fetch(offset, length)
    for (let at = 0; at < length; at += BLOCK_BYTES) {
      const block = range.then(data => data.subarray(at, at + BLOCK_BYTES))
      block.catch(() => cache.delete(offset + at))
      cache.set(offset + at, block)
    }
  }

  return {
    sizeBytes,
    extent: (_offset, length) => ({ length, isZero: false }),
    async read(offset, length) {
      const [first, end] = [offset - (offset % BLOCK_BYTES), offset + length]
      const parts: Promise<Buffer>[] = []
      for (let at = first; at < end; at += BLOCK_BYTES) {
        load(at, Math.ceil((end - at) / BLOCK_BYTES))
        const block = cache.get(at)
        if (block === undefined) break
        cache.delete(at)
        cache.set(at, block)
        parts.push(block.then(data => data.subarray(Math.max(0, offset - at), end - at)))
      }
      const next = first + parts.length * BLOCK_BYTES
      const wanted = Math.min(MAX_BLOCKS_AHEAD, 2 * runOf(true, first - BLOCK_BYTES, -BLOCK_BYTES, MAX_BLOCKS_AHEAD))
      const ahead = runOf(true, next, BLOCK_BYTES, wanted)
      if (ahead < wanted) load(next + ahead * BLOCK_BYTES, wanted)
      for (const oldest of cache.keys()) if (cache.size > CACHED_BLOCKS) cache.delete(oldest)
      return await Promise.all(parts)
    },
  }
}
