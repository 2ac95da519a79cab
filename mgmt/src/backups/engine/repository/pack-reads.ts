import type { ByteRange } from '../../../core/lib/block-map.ts'
import { free } from '../../../system/free-buffer.ts'
import { asSealed, openBlob } from './crypto.ts'
import type { PackAccess } from './repository.ts'

/** Keeps the first blob of a run from waiting long for the others. */
const RUN_BYTES = 2 * 1024 ** 2

interface StoredBlob extends ByteRange {
  id: string
  plainLength: number
}

/** Adjacent blobs of the pack with this name. */
export interface Run extends ByteRange {
  name: string
  blobs: StoredBlob[]
}

/** Returns the content of each blob, or undefined for one that is missing or damaged. */
export type OpenRun = (run: Run) => Promise<(Buffer | undefined)[]>

export const openRunWith =
  ({ key, backend }: PackAccess): OpenRun =>
  async run => {
    const bytes = await backend.get(run.name, { offset: run.offset, length: run.length })
    const opened = run.blobs.map(({ id, offset, length, plainLength }) => {
      const sealed = bytes?.subarray(offset - run.offset).subarray(0, length)
      return sealed && openBlob(key, id, asSealed(sealed), plainLength)
    })
    if (bytes !== undefined) free(bytes)
    return opened
  }

interface Read {
  name: string
  blob: StoredBlob
  resolve(plain: Buffer | undefined): void
  reject(error: unknown): void
}

function runsOf(reads: Read[]) {
  const runs: (ByteRange & { name: string; reads: Read[] })[] = []
  for (const [name, ofPack] of Map.groupBy(reads, read => read.name)) {
    for (const read of ofPack.sort((a, b) => a.blob.offset - b.blob.offset)) {
      const [last, { offset, length }] = [runs.at(-1), read.blob]
      if (last?.name === name && last.offset + last.length === offset && last.length + length <= RUN_BYTES) {
        last.length += length
        last.reads.push(read)
      } else runs.push({ name, offset, length, reads: [read] })
    }
  }
  return runs
}

/** Fetches adjacent blobs that are wanted at the same moment with one request. */
export class PackReads {
  private readonly openRun: OpenRun
  private readonly waiting: Read[] = []

  constructor(openRun: OpenRun) {
    this.openRun = openRun
  }

  /** Undefined when the blob is missing or damaged. */
  read(name: string, blob: StoredBlob): Promise<Buffer | undefined> {
    if (this.waiting.length === 0) setImmediate(() => this.fetchWaiting())
    return new Promise((resolve, reject) => this.waiting.push({ name, blob, resolve, reject }))
  }

  private fetchWaiting(): void {
    for (const { reads, ...run } of runsOf(this.waiting.splice(0))) {
      const opening = this.openRun({ ...run, blobs: reads.map(({ blob }) => blob) })
      for (const [at, { resolve, reject }] of reads.entries()) opening.then(opened => resolve(opened[at]), reject)
    }
  }
}
