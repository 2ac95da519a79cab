import { setImmediate as yieldToEvents } from 'node:timers/promises'
import { BlockMap, type ByteRange } from '../../../core/lib/block-map.ts'
import { together } from '../../../core/lib/together.ts'
import type { NbdClient } from '../../../system/nbd/client.ts'
import { ALLOCATION, STATE } from '../../../system/nbd/wire.ts'
import type { DiskSource } from '../engine.driver.ts'
import { inLanes } from '../lanes.ts'
import type { BlobIndex } from '../repository/blob-index.ts'
import type { BlobWriter } from '../repository/blob-writer.ts'
import { chunkBytesFor } from '../repository/snapshot.rules.ts'
import { ChunkList } from '../repository/tree.ts'
import { isTracked } from '../source.rules.ts'
import { type Copier, connectTo } from './chunk-copier.ts'

/** Each copier reads one batch while it works on another. */
const LANES = { perCopier: 2, atLeast: 4 }
/** Of chunks that go to one copier together. They end up side by side in a pack, so a restore needs one request. */
const BATCH_BYTES = 2 * 1024 ** 2
/** Chunks that are planned at a time. Allocation is only asked for where one of them has changed. */
const WINDOW = 4096

/** What is known about a chunk. `reusable`: unchanged, and the repository still has the parent's. */
const MARK = { dirty: 1, reusable: 2, allocated: 4 }

interface Capture {
  index: BlobIndex
  writer: BlobWriter
  audit: boolean
  signal: AbortSignal
  log(message: string): void
}

/** Brings the list of a disk up to date: `plan` finds the chunks to read, and `read` stores them. */
export class DiskCapture implements Disposable {
  readonly source: DiskSource
  readonly list: ChunkList
  /** Whether the changes since the parent are known. */
  isTracked = false
  plannedBytes = 0
  untrackedChunks = 0
  private readonly capture: Capture
  private readonly hasParent: boolean
  private readonly marks: Uint8Array
  /** By the length of the chunk. */
  private readonly zeroIds = new Map<number, Promise<string>>()
  private client: NbdClient | undefined

  /** Takes over the parent's list. */
  constructor(source: DiskSource, parent: ChunkList | undefined, capture: Capture) {
    const chunkBytes = chunkBytesFor(source.sizeBytes, parent?.chunkBytes)
    const usable = parent?.chunkBytes === chunkBytes ? parent : undefined
    this.source = source
    this.capture = capture
    this.hasParent = usable !== undefined
    this.list = usable?.resized(source.sizeBytes) ?? new ChunkList(source.sizeBytes, chunkBytes)
    this.marks = new Uint8Array(this.list.count)
  }

  async plan(): Promise<void> {
    await this.markDirty()
    const client = await this.connect(ALLOCATION)
    for (let first = 0; first < this.list.count; first += WINDOW) {
      const end = Math.min(first + WINDOW, this.list.count)
      if (this.isTracked) this.capture.index.inOneRead(() => this.markReusable(first, end))
      if (!this.outdated(first, end).next().done) await this.markAllocated(client, first, end)
      for (const chunk of this.outdated(first, end))
        if (this.is(chunk, MARK.allocated)) this.plannedBytes += this.list.lengthAt(chunk)
      await yieldToEvents(undefined, { signal: this.capture.signal })
    }
    client.close()
  }

  async read(copiers: Copier[], onRead: (bytes: number) => void): Promise<void> {
    const { list } = this
    const { name, socket, exportName, sizeBytes } = this.source
    const lanes = Math.max(LANES.atLeast, LANES.perCopier * copiers.length)
    await inLanes(this.batches(), lanes, async (chunks, lane) => {
      const ranges = chunks.map(chunk => ({ offset: chunk * list.chunkBytes, length: list.lengthAt(chunk) }))
      const ids = await (copiers[lane % copiers.length] as Copier).copy({ name, socket, exportName, sizeBytes }, ranges)
      for (const [at, chunk] of chunks.entries()) this.set(chunk, ids[at] ?? (await this.zeroIdOf(chunk)))
      onRead(ranges.reduce((sum, { length }) => sum + length, 0))
    })
    await together(copiers.map(copier => copier.disconnect()))
    for (const chunk of this.outdated(0, list.count))
      if (!this.is(chunk, MARK.allocated)) this.set(chunk, await this.zeroIdOf(chunk))
  }

  [Symbol.dispose](): void {
    this.client?.close()
  }

  private async connect(context: string): Promise<NbdClient> {
    this.client?.close()
    this.client = await connectTo(this.source, context, this.capture.signal)
    return this.client
  }

  private *batches(): Generator<number[]> {
    const batch: number[] = []
    for (const chunk of this.outdated(0, this.list.count))
      if (this.is(chunk, MARK.allocated) && batch.push(chunk) * this.list.chunkBytes >= BATCH_BYTES)
        yield batch.splice(0)
    if (batch.length > 0) yield batch
  }

  private zeroIdOf(chunk: number): Promise<string> {
    const length = this.list.lengthAt(chunk)
    const id = this.zeroIds.get(length) ?? this.capture.writer.addChunk(Buffer.alloc(length))
    this.zeroIds.set(length, id)
    return id
  }

  private set(chunk: number, id: string): void {
    if (this.is(chunk, MARK.reusable) && id !== this.list.idAt(chunk)) this.untrackedChunks++
    this.list.set(chunk, id)
  }

  private is(chunk: number, mark: number): boolean {
    return ((this.marks[chunk] ?? 0) & mark) !== 0
  }

  private mark(first: number, end: number, mark: number): void {
    for (let chunk = first; chunk < end; chunk++) this.marks[chunk] = (this.marks[chunk] ?? 0) | mark
  }

  private markRange({ offset, length }: ByteRange, mark: number): void {
    const { chunkBytes } = this.list
    this.mark(Math.floor(offset / chunkBytes), Math.ceil((offset + length) / chunkBytes), mark)
  }

  private *outdated(first: number, end: number): Generator<number> {
    for (let chunk = first; chunk < end; chunk++) if (this.capture.audit || !this.is(chunk, MARK.reusable)) yield chunk
  }

  private async markExtents(client: NbdClient, first: number, end: number, markOf: (flags: number) => number) {
    const { chunkBytes, sizeBytes } = this.list
    for await (const extent of client.extents(first * chunkBytes, Math.min(end * chunkBytes, sizeBytes)))
      this.markRange(extent, markOf(extent.flags))
  }

  private async markDirty(): Promise<void> {
    const { bitmap, changes, name, sizeBytes } = this.source
    if (!this.hasParent || !isTracked(this.source)) return
    if (bitmap !== undefined) {
      const client = await this.connect(`qemu:dirty-bitmap:${bitmap}`)
      if (!client.hasContext) return this.capture.log(`The changes of ${name} are not known, so all of it is read.`)
      await this.markExtents(client, 0, this.list.count, flags => (flags & STATE.dirty ? MARK.dirty : 0))
    }
    if (changes !== undefined)
      for (const range of new BlockMap(sizeBytes, changes).ranges()) this.markRange(range, MARK.dirty)
    this.isTracked = true
  }

  private markReusable(first: number, end: number): void {
    let found = ''
    for (let chunk = first; chunk < end; chunk++) {
      const id = this.list.idAt(chunk)
      if (this.is(chunk, MARK.dirty) || (id !== found && !this.capture.index.hasChunk(id))) continue
      found = id
      this.mark(chunk, chunk + 1, MARK.reusable)
    }
  }

  private async markAllocated(client: NbdClient, first: number, end: number): Promise<void> {
    if (!client.hasContext) return this.mark(first, end, MARK.allocated)
    // Twice: QEMU looks at the scratch file and then at the live disk, where the guest may have discarded the block in
    // between. By the second time, that block is in the scratch file.
    for (let pass = 0; pass < 2; pass++)
      await this.markExtents(client, first, end, flags => (flags & STATE.zero ? 0 : MARK.allocated))
  }
}
