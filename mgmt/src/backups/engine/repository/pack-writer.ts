import { setImmediate as yieldToEvents } from 'node:timers/promises'
import { free } from '../../../system/free-buffer.ts'
import { lengthOf } from '../backends/backend.ts'
import { failure } from '../failure.rules.ts'
import type { IndexedPack } from './blob-index.ts'
import { asSealed, compress, openBlob, seal, sha256 } from './crypto.ts'
import { type PackAccess, packName } from './repository.ts'

const PACK_BYTES = 16 * 1024 ** 2
const BLOBS_PER_PACK = 4096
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

export const changedInMemory = () =>
  failure('failed', 'data changed while it was encrypted; test the memory of this host')

/** Encrypts chunks, collects them in packs, and stores those. It needs no index, so each thread can have one. */
export class PackWriter {
  private readonly access: PackAccess
  private readonly onStored: (pack: IndexedPack, sizeBytes: number) => Promise<void>
  private readonly buffers: number
  /** Each returns its buffer for the next pack. */
  private readonly uploads: Promise<Buffer>[] = []
  private pack = { buffer: Buffer.allocUnsafe(PACK_BYTES) as Buffer, length: 0, blobs: [] as Blobs }
  /** After a failure it stays rejected, so that nothing is added behind a lost pack. */
  private appended: Promise<void> = Promise.resolve()

  /** With a second buffer, one pack is filled while another is stored. */
  constructor(access: PackAccess, onStored: PackWriter['onStored'], buffers = 2) {
    this.access = access
    this.onStored = onStored
    this.buffers = buffers
  }

  /** The caller may reuse `plain` afterwards. */
  async add(id: string, plain: Buffer): Promise<void> {
    const compressed = await compress(plain)
    this.appended = this.appended.then(() => this.append(id, compressed, plain.length))
    await this.appended
    // Reads and uploads only advance between two chunks.
    await yieldToEvents()
  }

  /** The chunks that follow go into another pack, so that damage to one does not take both. */
  async endPack(): Promise<void> {
    const { buffer, length, blobs } = this.pack
    if (blobs.length === 0) return
    const upload = this.store([buffer.subarray(0, length)], blobs).then(() => buffer)
    // A failure of the upload is thrown where it is awaited.
    upload.catch(() => {})
    const spare = this.uploads.push(upload) >= this.buffers ? await this.uploads.shift() : undefined
    this.pack = { buffer: spare ?? Buffer.allocUnsafe(PACK_BYTES), length: 0, blobs: [] }
  }

  /** Resolves when all chunks are stored. */
  async flush(): Promise<void> {
    await this.appended
    await this.endPack()
    await Promise.all(this.uploads)
  }

  /** Resolves when no upload is under way, whatever became of them. */
  async settle(): Promise<void> {
    await Promise.allSettled([this.appended])
    await Promise.allSettled(this.uploads)
  }

  /** Stores these blobs as one pack. */
  async store(content: Buffer[], blobs: Blobs): Promise<void> {
    const { key, backend } = this.access
    const header = seal(key, Buffer.concat(blobs.map(headerEntry)))
    const tail = Buffer.concat([...header, uint32(lengthOf(header))])
    const parts = [...content, tail]
    const id = sha256(parts)
    await backend.put(packName(id), parts, id)
    const stored = await backend.get(packName(id), { offset: lengthOf(content), length: tail.length })
    if (!stored?.equals(tail)) throw failure('damaged', 'the target does not return what was just written')
    await this.onStored({ id, blobs }, lengthOf(parts))
  }

  private async append(id: string, compressed: Buffer, plainLength: number): Promise<void> {
    const sealed = seal(this.access.key, compressed)
    free(compressed)
    const length = lengthOf(sealed)
    if (this.pack.length + length > PACK_BYTES || this.pack.blobs.length === BLOBS_PER_PACK) await this.endPack()
    const { pack } = this
    const offset = pack.length
    for (const part of sealed) pack.length += part.copy(pack.buffer, pack.length)
    free(...sealed)
    // Every later backup would inherit what faulty memory has changed.
    const opened = openBlob(this.access.key, id, asSealed(pack.buffer.subarray(offset, pack.length)), plainLength)
    if (opened === undefined) throw changedInMemory()
    free(opened)
    pack.blobs.push({ id, type: 'data', offset, length, uncompressed_length: plainLength })
  }
}
