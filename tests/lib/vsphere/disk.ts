import { execFileSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { closeSync, openSync, readSync, statSync, truncateSync, writeFileSync, writeSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { DiskArea, DiskChunk } from '../../../mgmt/src/vmware/sources/source.driver.ts'
import { GRAIN_BYTES } from './vmdk-stream.ts'

const ZEROS = Buffer.alloc(GRAIN_BYTES)

/** A disk of the peer: a raw file, and the record of what has been written to it. */
export class PeerDisk {
  readonly file: string
  readonly sizeBytes: number
  /** A stream-optimised VMDK that exports send as it is, so that compressing takes no time. */
  streamFile: string | undefined
  writes: DiskArea[] = []

  /** `content` is a raw image to copy, or the size of an empty disk. */
  constructor(directory: string, content: string | number) {
    this.file = join(directory, randomUUID())
    this.sizeBytes = Math.ceil((typeof content === 'number' ? content : statSync(content).size) / 1024) * 1024
    if (typeof content === 'number') writeFileSync(this.file, '')
    else execFileSync('cp', ['--sparse=always', '--no-preserve=mode', content, this.file])
    truncateSync(this.file, this.sizeBytes)
  }

  write(offset: number, data: Buffer): void {
    const file = openSync(this.file, 'r+')
    writeSync(file, data, 0, data.length, offset)
    closeSync(file)
    this.writes.push({ offset, length: data.length })
  }

  snapshot(): PeerDisk {
    const copy = new PeerDisk(dirname(this.file), this.file)
    copy.writes = [...this.writes]
    return copy
  }

  /** The offsets of the grains that were written after the first `count` writes. */
  changedAfter(count: number): number[] {
    const changed = new Set<number>()
    for (const { offset, length } of this.writes.slice(count))
      for (let at = offset - (offset % GRAIN_BYTES); at < offset + length; at += GRAIN_BYTES) changed.add(at)
    return [...changed].sort((a, b) => a - b)
  }

  /** Each is valid until the next. */
  *grains(): Generator<DiskChunk> {
    const file = openSync(this.file, 'r')
    const buffer = Buffer.alloc(GRAIN_BYTES)
    try {
      for (let offset = 0; offset < this.sizeBytes; offset += GRAIN_BYTES) {
        const data = buffer.subarray(0, readSync(file, buffer, 0, GRAIN_BYTES, offset))
        if (!data.equals(ZEROS)) yield { offset, data }
      }
    } finally {
      closeSync(file)
    }
  }
}
