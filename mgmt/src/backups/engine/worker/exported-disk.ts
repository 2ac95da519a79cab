import type { ReadOnlyDisk } from '../../../system/nbd/server.ts'
import { sha256 } from '../repository/crypto.ts'
import type { ChunkList } from '../repository/tree.ts'

const CACHE_BYTES = 16 * 1024 ** 2
/** Hides the latency of the target from a sequential reader. */
const READ_AHEAD_BYTES = 4 * 1024 ** 2

/** A disk of a backup. Chunks of zeros are holes, and are never fetched. */
export function exportedDisk(list: ChunkList, fetch: (chunk: number) => Promise<Buffer>): ReadOnlyDisk {
  const { sizeBytes, chunkBytes } = list
  const zeros = Buffer.alloc(chunkBytes)
  const zeroId = sha256([zeros])
  const isZero = (chunk: number) => list.idAt(chunk) === zeroId
  /** In the order of their last use. */
  const cache = new Map<number, Promise<Buffer>>()

  const load = (chunk: number): Promise<Buffer> => {
    if (isZero(chunk)) return Promise.resolve(zeros)
    let data = cache.get(chunk)
    if (data === undefined) {
      data = fetch(chunk)
      data.catch(() => cache.delete(chunk))
    }
    cache.delete(chunk)
    cache.set(chunk, data)
    for (const oldest of cache.keys()) {
      if (cache.size * chunkBytes <= CACHE_BYTES) break
      cache.delete(oldest)
    }
    return data
  }

  return {
    sizeBytes,
    read(offset, length) {
      const [first, end] = [Math.floor(offset / chunkBytes), Math.ceil((offset + length) / chunkBytes)]
      const ahead = cache.has(first - 1) ? READ_AHEAD_BYTES / chunkBytes : 0
      const parts = Array.from({ length: end - first }, async (_, at) => {
        const start = (first + at) * chunkBytes
        return (await load(first + at)).subarray(Math.max(0, offset - start), offset + length - start)
      })
      for (let chunk = end; chunk < Math.min(list.count, end + ahead); chunk++) void load(chunk)
      return Promise.all(parts)
    },
    extent(offset, length) {
      const first = Math.floor(offset / chunkBytes)
      const startsWithZeros = isZero(first)
      let end = first + 1
      while (end * chunkBytes < offset + length && isZero(end) === startsWithZeros) end++
      return { length: Math.min(length, end * chunkBytes - offset), isZero: startsWithZeros }
    },
  }
}
