import { createHash } from 'node:crypto'
import { PassThrough } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { createZstdDecompress } from 'node:zlib'
import { free } from '../../../system/free-buffer.ts'
import { failure } from '../failure.rules.ts'
import type { BlobIndex, BlobType } from './blob-index.ts'
import { asSealed, type Key, openBlob, type Sealed, unsealPieces } from './crypto.ts'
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
  await pipeline(pieces, decompress, (source: AsyncIterable<Buffer>) => parseTree(hashed(source), tree))
  return hash.digest('hex') === id
}

/** Returns only data that matches its id. */
export class BlobReader {
  private readonly repository: OpenRepository
  private readonly index: BlobIndex

  constructor(repository: OpenRepository, index: BlobIndex) {
    this.repository = repository
    this.index = index
  }

  async chunk(list: ChunkList, chunk: number): Promise<Buffer> {
    const id = list.idAt(chunk)
    for await (const { sealed, plainLength } of this.copiesOf(id, 'data')) {
      const plain = openBlob(this.repository.key, id, sealed, plainLength)
      free(...sealed)
      if (plain?.length === list.lengthAt(chunk)) return plain
    }
    throw failure('damaged', `chunk ${id.slice(0, 8)}`)
  }

  /** The lists of these members, by the members' names. */
  async lists(treeId: string, members: Member[]): Promise<Map<string, ChunkList>> {
    const lists = members.map(member => ({ member, list: new ChunkList(member.sizeBytes, member.chunkBytes) }))
    const tree = new Map(lists.map(({ member, list }) => [fileNameOf(member), list]))
    for await (const { sealed, plainLength } of this.copiesOf(treeId, 'tree')) {
      if (await openTree(this.repository.key, treeId, sealed, plainLength, tree))
        return new Map(lists.map(({ member, list }) => [member.name, list]))
    }
    throw failure('damaged', `tree ${treeId.slice(0, 8)}`)
  }

  private async *copiesOf(id: string, type: BlobType) {
    for (const location of this.index.locate(id, type)) {
      const bytes = await this.repository.backend.get(packName(location.pack), location)
      if (bytes !== undefined) yield { sealed: asSealed(bytes), plainLength: location.plainLength }
    }
  }
}
