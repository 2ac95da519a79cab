import { createHash } from 'node:crypto'
import { pipeline } from 'node:stream/promises'
import { constants, createZstdCompress } from 'node:zlib'
import { lengthOf } from '../backends/backend.ts'
import type { BlobIndex, IndexedPack } from './blob-index.ts'
import { openTree } from './blob-reader.ts'
import { sha256, startSealing } from './crypto.ts'
import { changedInMemory, PackWriter } from './pack-writer.ts'
import { type OpenRepository, packName } from './repository.ts'
import { formatTree, type Tree } from './tree.ts'

/** Packs are indexed after this many chunks or this time. A backup that follows an interrupted one reuses them. */
const INDEX = { blobs: 20_000, afterMs: 5 * 60_000 }

/** Knows which chunks are new. A pack is indexed only after it is stored, so an interruption leaves only unused files. */
export class BlobWriter implements AsyncDisposable {
  /** For the chunks of the main thread. */
  readonly packs: PackWriter
  private readonly repository: OpenRepository
  private readonly index: BlobIndex
  /** Claimed, and not yet in the index. */
  private readonly pending = new Set<string>()
  private readonly unindexed: IndexedPack[] = []
  private indexedAt = performance.now()
  private indexed: Promise<void> = Promise.resolve()

  constructor(repository: OpenRepository, index: BlobIndex) {
    this.repository = repository
    this.index = index
    this.packs = new PackWriter(repository, (pack, sizeBytes) => this.noteStored(pack, sizeBytes))
  }

  /** Whether each of these chunks is new. The caller has to store those that are, since nobody else will. */
  claim(ids: string[]): boolean[] {
    return ids.map(id => {
      if (this.pending.has(id) || this.index.hasChunk(id)) return false
      this.pending.add(id)
      return true
    })
  }

  async noteStored(pack: IndexedPack, sizeBytes: number): Promise<void> {
    this.repository.writtenBytes += sizeBytes
    this.unindexed.push(pack)
    const blobs = this.unindexed.reduce((sum, each) => sum + each.blobs.length, 0)
    if (blobs >= INDEX.blobs || performance.now() - this.indexedAt > INDEX.afterMs) await this.writeIndex()
  }

  /** Returns its id. The caller may reuse `plain` afterwards. */
  async addChunk(plain: Buffer): Promise<string> {
    const id = sha256([plain])
    if (this.claim([id])[0]) await this.packs.add(id, plain)
    return id
  }

  /** Stores and indexes the chunks, without a tree. */
  async flush(): Promise<void> {
    await this.packs.flush()
    await this.writeIndex()
  }

  /** Deletes the packs that no index lists, and that no other backup can therefore use. */
  async discard(): Promise<void> {
    await this.packs.settle()
    for (const { id } of this.unindexed.splice(0)) await this.repository.backend.remove(packName(id))
  }

  /** Stores the remaining chunks, the tree in a pack of its own, and the index. Returns the id of the tree. */
  async finish(tree: Tree, time: string): Promise<string> {
    await this.packs.flush()
    const id = await this.storeTree(tree, time)
    await this.writeIndex()
    if (this.pending.size > 0) throw new Error(`${this.pending.size} chunks were read but not stored`)
    return id
  }

  /** Nothing may be written once the lock is released. */
  async [Symbol.asyncDispose](): Promise<void> {
    await this.packs.settle()
    await Promise.allSettled([this.indexed])
  }

  private async storeTree(tree: Tree, time: string): Promise<string> {
    const [hash, sealing] = [createHash('sha256'), startSealing(this.repository.key)]
    let plainLength = 0
    const text = formatTree(tree, time).map(piece => {
      hash.update(piece)
      plainLength += piece.length
      return piece
    })
    // Hashes do not compress better at a higher level.
    const zstd = createZstdCompress({ chunkSize: 256 * 1024, params: { [constants.ZSTD_c_compressionLevel]: 1 } })
    await pipeline(text, zstd, async (pieces: AsyncIterable<Buffer>) => {
      for await (const piece of pieces) sealing.add(piece)
    })
    const [id, sealed] = [hash.digest('hex'), sealing.finish()]
    if (!(await openTree(this.repository.key, id, sealed, plainLength, new Map()))) throw changedInMemory()
    await this.packs.store(sealed, [
      { id, type: 'tree', offset: 0, length: lengthOf(sealed), uncompressed_length: plainLength },
    ])
    return id
  }

  /** Also waits for the index files that are still being written, and fails if one of them has. */
  private writeIndex(): Promise<void> {
    const packs = this.unindexed.splice(0)
    this.indexedAt = performance.now()
    this.indexed = this.indexed.then(async () => {
      if (packs.length > 0) await this.index.add(packs)
      for (const { blobs } of packs) for (const { id } of blobs) this.pending.delete(id)
    })
    return this.indexed
  }
}
