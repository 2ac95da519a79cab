import { createHash } from 'node:crypto'
import { PassThrough } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createZstdDecompress } from 'node:zlib'
import { free } from '../../../system/free-buffer.ts'
import { damageIn } from '../failure.rules.ts'
import type { BlobIndex, BlobLocation } from './blob-index.ts'
import { asSealed, isUndecodable, type Key, type Sealed, unsealPieces } from './crypto.ts'
import { openRunWith, PackReads } from './pack-reads.ts'
import { type OpenRepository, packName } from './repository.ts'
import { fileNameOf, type Member } from './snapshot.rules.ts'
import { ChunkList, parseTree, type Tree } from './tree.ts'

/** Fills the lists of `tree` from a blob, and returns whether that is what its id says. */
export async function openTree(
  key: Key,
  id: string,
  sealed: Sealed,
  plainLength: number,
  tree: Tree,
): Promise<boolean> {
  const pieces = unsealPieces(key, sealed)
  if (pieces === undefined) return false
  const hash = createHash('sha256')
  async function* hashed(source: AsyncIterable<Buffer>) {
    for await (const piece of source) {
      hash.update(piece)
      yield piece
    }
  }
  const decompress = plainLength > 0 ? createZstdDecompress({ chunkSize: 64 * 1024 }) : new PassThrough()
  try {
    await pipeline(pieces, decompress, (source: AsyncIterable<Buffer>) => parseTree(hashed(source), tree))
  } catch (error) {
    if (isUndecodable(error)) return false
    throw error
  }
  return hash.digest('hex') === id
}

const packsIn = (locations: BlobLocation[]) => locations.map(({ pack }) => pack)

/** Returns only data that matches its id. */
export class BlobReader {
  private readonly repository: OpenRepository
  private readonly index: BlobIndex
  private readonly packs: PackReads

  constructor(repository: OpenRepository, index: BlobIndex, openRun = openRunWith(repository)) {
    this.repository = repository
    this.index = index
    this.packs = new PackReads(openRun)
  }

  async chunk(list: ChunkList, chunk: number): Promise<Buffer> {
    const id = list.idAt(chunk)
    const locations = this.index.locate(id, 'data')
    for (const { pack, offset, length, plainLength } of locations) {
      const plain = await this.packs.read(packName(pack), { id, offset, length, plainLength })
      if (plain?.length === list.lengthAt(chunk)) return plain
    }
    throw damageIn(packsIn(locations), `chunk ${id.slice(0, 8)}`)
  }

  /** The lists of these members, by the members' names. */
  async lists(treeId: string, members: Member[]): Promise<Map<string, ChunkList>> {
    const lists = members.map(member => ({ member, list: new ChunkList(member.sizeBytes, member.chunkBytes) }))
    const tree = new Map(lists.map(({ member, list }) => [fileNameOf(member), list]))
    const locations = this.index.locate(treeId, 'tree')
    for (const location of locations) {
      const bytes = await this.repository.backend.get(packName(location.pack), location)
      if (bytes === undefined) continue
      const isIntact = await openTree(this.repository.key, treeId, asSealed(bytes), location.plainLength, tree)
      // As large as the lists, and the threads of a backup need that memory next.
      free(bytes)
      if (isIntact) return new Map(lists.map(({ member, list }) => [member.name, list]))
    }
    throw damageIn(packsIn(locations), `tree ${treeId.slice(0, 8)}`)
  }
}
