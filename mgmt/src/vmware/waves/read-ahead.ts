import type { ReadOnlyDisk } from '../../system/nbd/server.ts'

const BLOCK_BYTES = 1024 ** 2
const BLOCKS_AHEAD = 2
const CACHED_BLOCKS = 16

/** A disk whose source is slow to respond: it reads whole blocks, and ahead of a reader that goes forward. */
export function withReadAhead(
  sizeBytes: number,
  fetch: (offset: number, length: number) => Promise<Buffer>,
): ReadOnlyDisk {
  /** By offset, the least recently used first. */
  const cache = new Map<number, Promise<Buffer>>()

  const blockAt = (offset: number) => {
    let block = cache.get(offset)
    if (block === undefined) {
      block = fetch(offset, Math.min(BLOCK_BYTES, sizeBytes - offset))
      block.catch(() => cache.delete(offset))
    }
    cache.delete(offset)
    cache.set(offset, block)
    for (const oldest of cache.keys()) if (cache.size > CACHED_BLOCKS) cache.delete(oldest)
    return block
  }

  return {
    sizeBytes,
    extent: (_offset, length) => ({ length, isZero: false }),
    async read(offset, length) {
      const [first, end] = [offset - (offset % BLOCK_BYTES), offset + length]
      const aheadBytes = cache.has(first - BLOCK_BYTES) ? BLOCKS_AHEAD * BLOCK_BYTES : 0
      const parts: Promise<Buffer>[] = []
      for (let at = first; at < Math.min(sizeBytes, end + aheadBytes); at += BLOCK_BYTES) {
        const block = blockAt(at)
        if (at < end) parts.push(block.then(data => data.subarray(Math.max(0, offset - at), end - at)))
      }
      return await Promise.all(parts)
    },
  }
}
