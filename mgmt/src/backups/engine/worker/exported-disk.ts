import type { ReadOnlyDisk } from '../../../system/nbd/server.ts'
import type { ExportRequest } from '../engine.driver.ts'
import { sha256 } from '../repository/crypto.ts'
import type { ChunkList } from '../repository/tree.ts'
import { ChunkCache } from './chunk-cache.ts'

const CACHE_BYTES = 16 * 1024 ** 2
/** Hides the latency of the target from a sequential reader. */
const READ_AHEAD_BYTES = { guest: 4 * 1024 ** 2, copy: 64 * 1024 ** 2 }
/** Limits the search for the end of an extent, which would otherwise cross the whole disk for each small change. */
const RUN_BYTES = 16 * 1024 ** 2

type Reader = Pick<ExportRequest, 'isCopied'>

/** A disk of a backup. Chunks of zeros are holes, and are never fetched. */
export function exportedDisk(
  list: ChunkList,
  fetch: (chunk: number) => Promise<Buffer>,
  { isCopied, isWanted = () => true }: Reader & { isWanted?: (chunk: number) => boolean } = {},
): ReadOnlyDisk {
  const { sizeBytes, chunkBytes } = list
  const zeros = Buffer.alloc(chunkBytes)
  const zeroId = sha256([zeros])
  const isZero = (chunk: number) => list.idAt(chunk) === zeroId
  const ahead = READ_AHEAD_BYTES[isCopied ? 'copy' : 'guest'] / chunkBytes
  // Twice the window, because requests arrive out of order.
  const cache = new ChunkCache({ used: CACHE_BYTES / chunkBytes, ahead: 2 * ahead }, fetch)

  return {
    sizeBytes,
    read(offset, length, request) {
      const [first, end] = [Math.floor(offset / chunkBytes), Math.ceil((offset + length) / chunkBytes)]
      const last = isCopied || cache.has(first - 1) ? Math.min(list.count, end + ahead) : end
      const parts = Array.from({ length: end - first }, async (_, at) => {
        const start = (first + at) * chunkBytes
        const data = isZero(first + at) ? zeros : await cache.get(first + at, request)
        return data.subarray(Math.max(0, offset - start), offset + length - start)
      })
      for (let chunk = end; chunk < last; chunk++)
        if (!cache.has(chunk) && isWanted(chunk) && !isZero(chunk)) cache.prefetch(chunk)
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

/** The same disk, with the chunks omitted that `since` has in the same place. Only the others are read ahead. */
export function exportedChanges(
  list: ChunkList,
  since: ChunkList | undefined,
  fetch: (chunk: number) => Promise<Buffer>,
  reader: Reader = {},
): ReadOnlyDisk {
  const { chunkBytes } = list
  const isSame = (chunk: number) => since?.chunkBytes === chunkBytes && since.idAt(chunk) === list.idAt(chunk)
  const disk = exportedDisk(list, fetch, { ...reader, isWanted: chunk => !isSame(chunk) })
  return {
    ...disk,
    extent(offset, length) {
      const first = Math.floor(offset / chunkBytes)
      const isOmitted = isSame(first)
      const most = isOmitted ? { length, isZero: false } : disk.extent(offset, Math.min(length, RUN_BYTES))
      let end = first + 1
      while (end * chunkBytes < offset + most.length && isSame(end) === isOmitted) end++
      return { length: Math.min(most.length, end * chunkBytes - offset), isZero: most.isZero, isOmitted }
    },
  }
}
