import type { ByteRange } from '../../../core/lib/block-map.ts'
import { free } from '../../../system/free-buffer.ts'
import type { Backend } from '../backends/backend.ts'

/** Keeps the first blob of a run from waiting long for the others. */
const RUN_BYTES = 2 * 1024 ** 2

interface Read extends ByteRange {
  name: string
  deliver(bytes: Buffer | undefined): void
  reject(error: unknown): void
}

interface Run extends ByteRange {
  name: string
  reads: Read[]
}

function runsOf(reads: Read[]): Run[] {
  const runs: Run[] = []
  for (const [name, ofPack] of Map.groupBy(reads, read => read.name)) {
    for (const read of ofPack.sort((a, b) => a.offset - b.offset)) {
      const last = runs.at(-1)
      if (last?.name === name && last.offset + last.length === read.offset && last.length + read.length <= RUN_BYTES) {
        last.length += read.length
        last.reads.push(read)
      } else runs.push({ name, offset: read.offset, length: read.length, reads: [read] })
    }
  }
  return runs
}

/** Fetches adjacent blobs that are wanted at the same moment with one request. */
export class PackReads {
  private readonly backend: Pick<Backend, 'get'>
  private readonly waiting: Read[] = []

  constructor(backend: Pick<Backend, 'get'>) {
    this.backend = backend
  }

  /** The bytes are freed when `use` has returned. Undefined when the pack is missing. */
  read<T>(name: string, { offset, length }: ByteRange, use: (bytes: Buffer) => T): Promise<T | undefined> {
    if (this.waiting.length === 0)
      setImmediate(() => {
        for (const run of runsOf(this.waiting.splice(0))) void this.fetch(run)
      })
    return new Promise((resolve, reject) => {
      const deliver = (bytes: Buffer | undefined) => resolve(bytes && Promise.try(use, bytes))
      this.waiting.push({ name, offset, length, deliver, reject })
    })
  }

  private async fetch({ name, offset, length, reads }: Run): Promise<void> {
    try {
      const bytes = await this.backend.get(name, { offset, length })
      for (const read of reads) read.deliver(bytes?.subarray(read.offset - offset, read.offset - offset + read.length))
      if (bytes !== undefined) free(bytes)
    } catch (error) {
      for (const { reject } of reads) reject(error)
    }
  }
}
