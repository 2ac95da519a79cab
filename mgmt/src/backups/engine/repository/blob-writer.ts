import { createHash } from 'node:crypto'
import { pipeline } from 'node:stream/promises'
import { constants, createZstdCompress } from 'node:zlib'
import { free } from '../../../system/free-buffer.ts'
import { lengthOf } from '../backends/backend.ts'
import { failure } from '../failure.rules.ts'
import type { BlobIndex, IndexedPack } from './blob-index.ts'
import { openTree } from './blob-reader.ts'
import { compress, openBlob, seal, sha256, startSealing } from './crypto.ts'
import { type OpenRepository, packName } from './repository.ts'
import { formatTree, type Tree } from './tree.ts'

const PACK_BYTES = 16 * 1024 ** 2
const BLOBS_PER_PACK = 4096
const UPLOADS = 2
/** Packs are indexed after this many chunks or this time. A backup that follows an interrupted one reuses them. */
const INDEX = { blobs: 20_000, afterMs: 5 * 60_000 }
/** The types of compressed blobs in the header of a pack. */
const HEADER_TYPE = { data: 2, tree: 3 }

type Blobs = IndexedPack['blobs']

function uint32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32LE(value)
  return bytes
}

const headerEntry = ({ type, length, uncompressed_length = 0, id }: Blobs[number]) =>
  Buffer.concat([Buffer.of(HEADER_TYPE[type]), uint32(length), uint32(uncompressed_length), Buffer.from(id, 'hex')])

const changedInMemory = () => failure('failed', 'data changed while it was encrypted; test the memory of this host')

/** Collects new chunks in packs. A pack is indexed only after it is stored, so an interruption leaves only unused files. */
export class BlobWriter implements AsyncDisposable {
  private readonly repository: OpenRepository
  private readonly index: BlobIndex
  /** Accepted, and not yet in the index. */
  private readonly pending = new Set<string>()
  /** Each returns its buffer for the next pack. */
  private readonly uploads: Promise<Buffer>[] = []
  private readonly unindexed: IndexedPack[] = []
  private indexedAt = performance.now()
  private pack: { buffer: Buffer; length: number; blobs: Blobs } = {
    buffer: Buffer.allocUnsafe(PACK_BYTES),
    length: 0,
    blobs: [],
  }
  private appended: Promise<void> = Promise.resolve()

  constructor(repository: OpenRepository, index: BlobIndex) {
    this.repository = repository
    this.index = index
  }

  /** Returns its id. The caller may reuse `plain` afterwards. */
  async addChunk(plain: Buffer): Promise<string> {
    const id = sha256([plain])
    if (this.pending.has(id) || this.index.hasChunk(id)) return id
    this.pending.add(id)
    const compressed = await compress(plain)
    const sealed = seal(this.repository.key, compressed)
    // Every later backup would inherit what faulty memory has changed.
    const opened = openBlob(this.repository.key, id, sealed, plain.length)
    if (opened === undefined) throw changedInMemory()
    free(compressed, opened)
    this.appended = this.appended.then(() => this.append(id, sealed, plain.length))
    await this.appended
    free(...sealed)
    return id
  }

  /** The chunks that follow go into another pack, so that damage to one does not take both. */
  async endPack(): Promise<void> {
    if (this.pack.blobs.length > 0) await this.nextPack()
  }

  /** Stores and indexes the chunks, without a tree. */
  async flush(): Promise<void> {
    await this.endPack()
    await Promise.all(this.uploads)
    await this.writeIndex()
  }

  /** Deletes the packs that no index lists, and that no other backup can therefore use. */
  async discard(): Promise<void> {
    await Promise.allSettled(this.uploads)
    for (const { id } of this.unindexed.splice(0)) await this.repository.backend.remove(packName(id))
  }

  /** Stores the remaining chunks, the tree in a pack of its own, and the index. Returns the id of the tree. */
  async finish(tree: Tree, time: string): Promise<string> {
    const { buffer, length, blobs } = this.pack
    if (blobs.length > 0) await this.store([buffer.subarray(0, length)], blobs)
    await Promise.all(this.uploads)
    this.uploads.length = 0
    const id = await this.storeTree(tree, time)
    await this.writeIndex()
    return id
  }

  /** Nothing may be written once the lock is released. */
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.allSettled(this.uploads)
  }

  private async append(id: string, sealed: Buffer[], plainLength: number): Promise<void> {
    const length = lengthOf(sealed)
    if (this.pack.length + length > PACK_BYTES || this.pack.blobs.length === BLOBS_PER_PACK) await this.nextPack()
    const { pack } = this
    pack.blobs.push({ id, type: 'data', offset: pack.length, length, uncompressed_length: plainLength })
    for (const part of sealed) pack.length += part.copy(pack.buffer, pack.length)
  }

  private async nextPack(): Promise<void> {
    const { buffer, length, blobs } = this.pack
    const upload = this.store([buffer.subarray(0, length)], blobs).then(() => buffer)
    // A failure of the upload is thrown where it is awaited.
    upload.catch(() => {})
    this.uploads.push(upload)
    const free = this.uploads.length >= UPLOADS ? await this.uploads.shift() : undefined
    this.pack = { buffer: free ?? Buffer.allocUnsafe(PACK_BYTES), length: 0, blobs: [] }
    if (this.pending.size >= INDEX.blobs || performance.now() - this.indexedAt > INDEX.afterMs) await this.writeIndex()
  }

  private async store(content: Buffer[], blobs: Blobs): Promise<void> {
    const { key, backend } = this.repository
    const header = seal(key, Buffer.concat(blobs.map(headerEntry)))
    const tail = Buffer.concat([...header, uint32(lengthOf(header))])
    const parts = [...content, tail]
    const id = sha256(parts)
    await backend.put(packName(id), parts, id)
    const stored = await backend.get(packName(id), { offset: lengthOf(content), length: tail.length })
    if (!stored?.equals(tail)) throw failure('damaged', 'the target does not return what was just written')
    this.repository.writtenBytes += lengthOf(parts)
    this.unindexed.push({ id, blobs })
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
    await this.store(sealed, [
      { id, type: 'tree', offset: 0, length: lengthOf(sealed), uncompressed_length: plainLength },
    ])
    return id
  }

  private async writeIndex(): Promise<void> {
    const packs = this.unindexed.splice(0)
    if (packs.length === 0) return
    await this.index.add(packs)
    for (const { blobs } of packs) for (const { id } of blobs) this.pending.delete(id)
    this.indexedAt = performance.now()
  }
}
