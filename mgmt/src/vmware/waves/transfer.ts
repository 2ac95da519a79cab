import { createHash, randomInt } from 'node:crypto'
import { ApiError } from '../../core/api/errors.ts'
import type { VolumeWriter } from '../../storage/volumes/layer.port.ts'
import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { DiskArea, DiskChunk } from '../sources/source.driver.ts'

/** Moves the bytes of one disk. */

const BLOCK_BYTES = 64 * 1024
const ZEROS = Buffer.alloc(BLOCK_BYTES)
const RANGE_BYTES = 4 * 1024 ** 2
const RANGES_AT_ONCE = 2
const SAMPLES = 64
const DIGEST_SAMPLES = 8
/** Has the partition table and the first superblock, which mounting a file system usually changes. */
const HEAD_BYTES = 2 * 1024 ** 2

export async function readRange(disk: ReadOnlyDisk, offset: number, length: number): Promise<Buffer> {
  using request = new DisposableStack()
  const data = Buffer.concat(await disk.read(offset, length, request))
  if (data.length === length) return data
  throw new ApiError('verification_failed', `VMware sent ${data.length} bytes of a disk instead of ${length}.`)
}

/** The areas from `offset` on that are not known to be zeros. */
export function* usedAreas(disk: ReadOnlyDisk, offset: number): Iterable<DiskArea> {
  for (let at = offset; at < disk.sizeBytes;) {
    const { length, isZero } = disk.extent(at, disk.sizeBytes - at)
    if (!isZero) yield { offset: at, length }
    at += length
  }
}

/** In their order. The next range is requested while the caller writes one. */
export async function* readAreas(disk: ReadOnlyDisk, areas: Iterable<DiskArea>): AsyncIterable<DiskChunk> {
  const reads: Promise<DiskChunk>[] = []
  for (const area of areas) {
    const end = Math.min(area.offset + area.length, disk.sizeBytes)
    for (let offset = area.offset; offset < end; offset += RANGE_BYTES) {
      const read = readRange(disk, offset, Math.min(RANGE_BYTES, end - offset)).then(data => ({ offset, data }))
      // Its failure is reported in its turn.
      read.catch(() => {})
      if (reads.push(read) === RANGES_AT_ONCE) yield* reads.splice(0, 1)
    }
  }
  yield* reads
}

/** Keeps a new volume thin. Not for changes, whose zeros replace data. */
export async function writeExceptZeros(writer: VolumeWriter, { offset, data }: DiskChunk): Promise<void> {
  for (let at = 0; at < data.length; at += BLOCK_BYTES) {
    const block = data.subarray(at, at + BLOCK_BYTES)
    if (!block.equals(ZEROS.subarray(0, block.length))) await writer.write(offset + at, block)
  }
}

const sampleAreas = (blocks: number[]): DiskArea[] => [
  { offset: 0, length: HEAD_BYTES },
  ...[...new Set(blocks)]
    .map(block => ({ offset: block * BLOCK_BYTES, length: BLOCK_BYTES }))
    .filter(({ offset }) => offset >= HEAD_BYTES),
]

/** Covers the beginning of a disk, and always the same few blocks. */
export async function digestOfSamples(disk: ReadOnlyDisk): Promise<string> {
  const stride = Math.floor(disk.sizeBytes / BLOCK_BYTES / DIGEST_SAMPLES)
  const areas = sampleAreas(Array.from({ length: DIGEST_SAMPLES }, (_, index) => index * stride))
  const digest = createHash('sha256')
  for await (const { data } of readAreas(disk, areas)) digest.update(data)
  return digest.digest('hex')
}

/** Compares the beginning and some random blocks. That finds change tracking that is broken, not one missing block. */
export async function samplesMatch(disk: ReadOnlyDisk, volume: VolumeWriter): Promise<boolean> {
  const blocks = Math.ceil(disk.sizeBytes / BLOCK_BYTES)
  const areas = sampleAreas(Array.from({ length: SAMPLES }, () => randomInt(blocks)))
  for await (const { offset, data } of readAreas(disk, areas))
    if (!data.equals(await volume.read(offset, data.length))) return false
  return true
}
