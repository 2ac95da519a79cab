import { deflateSync, inflateSync } from 'node:zlib'

export interface ByteRange {
  offset: number
  length: number
}

/** Stored maps depend on both. */
const MIN_BLOCK_BYTES = 256 * 1024
const MAX_BLOCKS = 2 ** 20

/** A set of blocks of a disk, in at most 128 KiB whatever its size. Ranges are rounded outwards. */
export class BlockMap {
  private readonly sizeBytes: number
  private readonly blockBytes: number
  private readonly bits: Buffer

  /** Empty, or what `encode` returned for a disk of this size. Throws for other text. */
  constructor(sizeBytes: number, encoded?: string) {
    this.sizeBytes = sizeBytes
    this.blockBytes = MIN_BLOCK_BYTES
    while (sizeBytes > this.blockBytes * MAX_BLOCKS) this.blockBytes *= 2
    const length = Math.ceil(sizeBytes / this.blockBytes / 8)
    this.bits = encoded === undefined ? Buffer.alloc(length) : inflateSync(Buffer.from(encoded, 'base64'))
    if (this.bits.length !== length) throw new Error('the block map belongs to a disk of another size')
  }

  /** What lies beyond the end of the disk is ignored. */
  add(ranges: Iterable<ByteRange>): this {
    for (const { offset, length } of ranges) {
      const end = Math.ceil(Math.min(offset + length, this.sizeBytes) / this.blockBytes)
      for (let block = Math.floor(offset / this.blockBytes); block < end; block++)
        this.bits[block >> 3] = (this.bits[block >> 3] ?? 0) | (1 << (block & 7))
    }
    return this
  }

  *ranges(): Generator<ByteRange> {
    for (let block = 0, offset = 0; offset < this.sizeBytes; block++, offset += this.blockBytes)
      if ((this.bits[block >> 3] ?? 0) & (1 << (block & 7)))
        yield { offset, length: Math.min(this.blockBytes, this.sizeBytes - offset) }
  }

  encode(): string {
    return deflateSync(this.bits).toString('base64')
  }
}
