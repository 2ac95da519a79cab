import { free } from '../../../system/free-buffer.ts'

interface Entry {
  data: Promise<Buffer>
  /** The requests that use it, and the cache. */
  holders: number
}

function release(entry: Entry): void {
  if (--entry.holders === 0) entry.data.then(free, () => {})
}

/** The most recently used chunks. The memory of the others is freed as soon as no request uses them. */
export class ChunkCache {
  private readonly capacity: number
  private readonly fetch: (chunk: number) => Promise<Buffer>
  /** In the order of their last use. */
  private readonly entries = new Map<number, Entry>()

  constructor(capacity: number, fetch: (chunk: number) => Promise<Buffer>) {
    this.capacity = capacity
    this.fetch = fetch
  }

  has(chunk: number): boolean {
    return this.entries.has(chunk)
  }

  /** The data is valid until `request` is disposed of. */
  get(chunk: number, request: DisposableStack): Promise<Buffer> {
    const entry = request.adopt(this.load(chunk), release)
    entry.holders++
    return entry.data
  }

  prefetch(chunk: number): void {
    this.load(chunk)
  }

  private load(chunk: number): Entry {
    const { entries } = this
    let entry = entries.get(chunk)
    if (entry === undefined) {
      entry = { data: this.fetch(chunk), holders: 1 }
      entry.data.catch(() => entries.delete(chunk))
    }
    entries.delete(chunk)
    for (const [oldest, evicted] of entries) {
      if (entries.size < this.capacity) break
      entries.delete(oldest)
      release(evicted)
    }
    entries.set(chunk, entry)
    return entry
  }
}
