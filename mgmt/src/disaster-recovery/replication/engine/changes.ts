import type { DiskSource } from '../../../backups/repository.port.ts'
import { BlockMap, type ByteRange } from '../../../core/lib/block-map.ts'
import { STATE } from '../../../system/nbd/wire.ts'
import { type Chunk, type Disk, isZero, piecesOf } from './disks.ts'
import { dataFrame, FRAME, type Frame, frameOf } from './frames.ts'

/** The size of qcow2's clusters, and of the blocks of its bitmaps. */
export const BLOCK_BYTES = 64 * 1024

/** What the bitmap and the carried changes of a source cover, in order and without overlap. */
export async function changedRanges({ bitmap, changes, sizeBytes }: DiskSource, disk: Disk): Promise<ByteRange[]> {
  const ranges = changes === undefined ? [] : [...new BlockMap(sizeBytes, changes).ranges()]
  if (bitmap !== undefined)
    for await (const extent of disk.extents(0, sizeBytes)) if (extent.flags & STATE.dirty) ranges.push(extent)
  const joined: ByteRange[] = []
  for (const range of ranges.sort((a, b) => a.offset - b.offset)) {
    const last = joined.at(-1)
    if (last === undefined || last.offset + last.length < range.offset) joined.push(range)
    else last.length = Math.max(last.length, range.offset + range.length - last.offset)
  }
  return joined
}

/** Blocks of zeros get frames of their own, so that the replica stays thin. */
export function framesOf(disk: number, { offset, length, data }: Chunk): Frame[] {
  if (data === undefined) return [frameOf(FRAME.zeros, { disk, offset, length })]
  const bytesOf = (range: ByteRange) => data.subarray(range.offset - offset, range.offset - offset + range.length)
  const runs: { range: ByteRange; isEmpty: boolean }[] = []
  for (const range of piecesOf({ offset, length }, BLOCK_BYTES)) {
    const [last, isEmpty] = [runs.at(-1), isZero(bytesOf(range))]
    if (last?.isEmpty === isEmpty) last.range.length += range.length
    else runs.push({ range, isEmpty })
  }
  return runs.map(({ range, isEmpty }) =>
    isEmpty ? frameOf(FRAME.zeros, { disk, ...range }) : dataFrame(disk, range.offset, bytesOf(range)),
  )
}
