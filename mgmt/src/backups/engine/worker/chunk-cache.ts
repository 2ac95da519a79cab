import { free } from '../../../system/free-buffer.ts'

interface Entry {
  data: Promise<Buffer>
  /** The requests that use it, and the cache. */
  holders: number
}

function release(entry: Entry): void {
  if (--entry.holders === 0) entry.data.then(free, () => {})
}

function keep(entries: Map<number, Entry>, capacity: number, chunk: number, entry: Entry): void {
  for (const [oldest, evicted] of entries) {
    if (entries.size < capacity) break
    entries.delete(oldest)
    release(evicted)
  }
  entries.set(chunk, entry)
}

/**
 * The most recently used chunks, and those that were read ahead and are not used yet. The memory of the others is freed as
 * soon as no request uses them.
 */
export class ChunkCache {
  private readonly capacity: { used: number; ahead: number }
  private readonly fetch: (chunk: number) => Promise<Buffer>
  /** In the order of their last use. */
  private readonly used = new Map<number, Entry>()
  private readonly ahead = new Map<number, Entry>()

  constructor(capacity: ChunkCache['capacity'], fetch: (chunk: number) => Promise<Buffer>) {
    this.capacity = capacity
    this.fetch = fetch
  }

  has(chunk: number): boolean {
    return this.used.has(chunk) || this.ahead.has(chunk)
  }

  /** The data is valid until `request` is disposed of. */
  get(chunk: number, request: DisposableStack): Promise<Buffer> {
    const entry = this.used.get(chunk) ?? this.ahead.get(chunk) ?? this.load(chunk)
    this.forget(chunk)
    keep(this.used, this.capacity.used, chunk, entry)
    request.adopt(entry, release).holders++
    return entry.data
  }

  prefetch(chunk: number): void {
    if (!this.has(chunk)) keep(this.ahead, this.capacity.ahead, chunk, this.load(chunk))
  }

  private forget(chunk: number): void {
    this.used.delete(chunk)
    this.ahead.delete(chunk)
  }

  private load(chunk: number): Entry {
    const entry = { data: this.fetch(chunk), holders: 1 }
    entry.data.catch(() => this.forget(chunk))
    return entry
  }
}
