import type { ReadOnlyDisk } from '../../system/nbd/server.ts'
import type { DiskArea, DiskChunk } from './source.driver.ts'

const BLOCK_BYTES = 64 * 1024
const blockAt = (offset: number) => offset - (offset % BLOCK_BYTES)

/** A sparse disk in memory that tracks its changes. */
export class SimDisk {
  /** Counts the writes. */
  version = 0
  /** By offset. Blocks are replaced, never changed, so snapshots can share them. */
  #blocks = new Map<number, { data: Buffer; version: number }>()
  readonly #sizeBytes: number

  constructor(sizeBytes = Infinity) {
    this.#sizeBytes = sizeBytes
  }

  write(offset: number, data: Buffer): void {
    this.version += 1
    for (let at = blockAt(offset); at < offset + data.length; at += BLOCK_BYTES) {
      const block = this.read(at, BLOCK_BYTES)
      data.copy(block, Math.max(0, offset - at), Math.max(0, at - offset))
      this.#blocks.set(at, { data: block, version: this.version })
    }
  }

  read(offset: number, length: number): Buffer {
    const data = Buffer.alloc(length)
    for (let at = blockAt(offset); at < offset + length; at += BLOCK_BYTES)
      this.#blocks.get(at)?.data.copy(data, Math.max(0, at - offset), Math.max(0, offset - at))
    return data
  }

  snapshot(): SimDisk {
    const copy = new SimDisk(this.#sizeBytes)
    copy.version = this.version
    copy.#blocks = new Map(this.#blocks)
    return copy
  }

  changedSince(version: number): DiskArea[] {
    return [...this.#blocks]
      .flatMap(([offset, block]) =>
        block.version > version ? { offset, length: Math.min(BLOCK_BYTES, this.#sizeBytes - offset) } : [],
      )
      .sort((a, b) => a.offset - b.offset)
  }

  *chunks(): Iterable<DiskChunk> {
    for (const { offset, length } of this.changedSince(0)) yield { offset, data: this.read(offset, length) }
  }

  extent: ReadOnlyDisk['extent'] = (offset, length) => {
    const next = this.changedSince(0).find(area => area.offset + area.length > offset)?.offset ?? Infinity
    const isZero = next > offset
    return { length: Math.min(length, (isZero ? next : next + BLOCK_BYTES) - offset), isZero }
  }
}
