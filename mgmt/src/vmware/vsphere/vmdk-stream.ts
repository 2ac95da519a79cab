import { setImmediate as nextTurn } from 'node:timers/promises'
import { inflateSync } from 'node:zlib'
import { free } from '../../system/free-buffer.ts'
import type { DiskChunk } from '../sources/source.driver.ts'
import { SourceError } from '../sources/source.errors.ts'

/**
 * Reads a stream-optimised VMDK from front to back ("Virtual Disk Format 5.0"). Each grain is compressed on its own and
 * states where it belongs, so the tables, which come last, are not needed.
 */

const SECTOR = 512
/** VMware's grains have 64 KiB. */
const MAX_GRAIN_BYTES = 2 ** 20
/** Grains are too small to be worth another thread, so other work gets its turn after this many. */
const RECORDS_PER_TURN = 32
const GRAIN_HEADER = 12
const COMPRESSED_WITH_MARKERS = 0x3_0000
const DEFLATE = 1
const MARKER = { end: 0, footer: 3, progress: 4 }

const damaged = (reason: string) => new SourceError('malformed', `The exported disk is damaged: ${reason}.`)
const sectorsAt = (bytes: Buffer, at: number) => Number(bytes.readBigUInt64LE(at)) * SECTOR

class Reader {
  readonly #chunks: AsyncIterator<Buffer>
  #rest: Buffer = Buffer.alloc(0)

  constructor(chunks: AsyncIterable<Buffer>) {
    this.#chunks = chunks[Symbol.asyncIterator]()
  }

  /** Passes the next bytes to `use`, in the pieces in which they arrive. */
  async read(length: number, use?: (piece: Buffer) => void): Promise<void> {
    for (let left = length; left > 0;) {
      if (this.#rest.length === 0) {
        const next = await this.#chunks.next()
        if (next.done) throw new SourceError('unavailable', 'The export has ended before the end of the disk.')
        this.#rest = next.value
      }
      const piece = this.#rest.subarray(0, left)
      this.#rest = this.#rest.subarray(piece.length)
      left -= piece.length
      use?.(piece)
    }
  }

  async fill(buffer: Buffer): Promise<Buffer> {
    let at = 0
    await this.read(buffer.length, piece => {
      at += piece.copy(buffer, at)
    })
    return buffer
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#chunks.return?.()
  }
}

function parseHeader(header: Buffer, sizeBytes: number) {
  const isStream =
    header.toString('latin1', 0, 4) === 'KDMV' &&
    (header.readUInt32LE(8) & COMPRESSED_WITH_MARKERS) === COMPRESSED_WITH_MARKERS &&
    header.readUInt16LE(77) === DEFLATE
  if (!isStream) throw damaged('it is not a stream-optimised VMDK')
  const [capacity, grainBytes] = [sectorsAt(header, 12), sectorsAt(header, 20)]
  if (grainBytes === 0 || grainBytes > MAX_GRAIN_BYTES) throw damaged(`its grains have ${grainBytes} bytes`)
  // The capacity may be rounded up to whole grains.
  if (capacity < sizeBytes || capacity >= sizeBytes + grainBytes)
    throw damaged(`it has ${capacity} bytes instead of ${sizeBytes}`)
  return { grainBytes, firstGrainAt: sectorsAt(header, 64), hasFooter: header.readBigInt64LE(56) === -1n }
}

function decompress(compressed: Buffer, grainBytes: number): Buffer | undefined {
  try {
    // With space to spare, zlib finishes in one buffer, which is large enough to be freed.
    return inflateSync(compressed, { chunkSize: grainBytes + 4096, maxOutputLength: grainBytes })
  } catch {
    return undefined
  }
}

/** The grains that are not all zeros. Throws unless the stream is a complete disk of `sizeBytes`. */
export async function* decodeVmdkStream(stream: AsyncIterable<Buffer>, sizeBytes: number): AsyncGenerator<DiskChunk> {
  await using reader = new Reader(stream)
  const { grainBytes, firstGrainAt, hasFooter } = parseHeader(await reader.fill(Buffer.alloc(SECTOR)), sizeBytes)
  await reader.read(firstGrainAt - SECTOR)

  const [zeros, record] = [Buffer.alloc(grainBytes), Buffer.alloc(2 * grainBytes)]
  let [nextOffset, isComplete] = [0, !hasFooter]
  for (let records = 1; ; records++) {
    if (records % RECORDS_PER_TURN === 0) await nextTurn()
    await reader.fill(record.subarray(0, SECTOR))
    const [offset, compressedBytes] = [sectorsAt(record, 0), record.readUInt32LE(8)]
    if (compressedBytes === 0) {
      const marker = record.readUInt32LE(12)
      if (marker === MARKER.end) break
      if (marker > MARKER.progress) throw damaged(`it has the unknown marker ${marker}`)
      isComplete ||= marker === MARKER.footer
      // A marker has the length of its metadata in place of an offset.
      await reader.read(offset)
      continue
    }
    const end = GRAIN_HEADER + compressedBytes
    if (end > record.length || offset < nextOffset || offset >= sizeBytes)
      throw damaged(`a grain of ${compressedBytes} bytes at byte ${offset} is out of place`)
    await reader.fill(record.subarray(SECTOR, Math.ceil(end / SECTOR) * SECTOR))
    const length = Math.min(grainBytes, sizeBytes - offset)
    const data = decompress(record.subarray(GRAIN_HEADER, end), grainBytes)?.subarray(0, length)
    if (data?.length !== length) throw damaged(`the data at byte ${offset} cannot be decompressed`)
    if (data.compare(zeros, 0, length) !== 0) yield { offset, data }
    free(data)
    nextOffset = offset + grainBytes
  }
  // The end marker is a sector of zeros, which is also what damage looks like.
  if (!isComplete) throw damaged('its footer is missing')
}
