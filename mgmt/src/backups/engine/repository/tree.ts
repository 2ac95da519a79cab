import { failure } from '../failure.rules.ts'

/** restic's tree of a backup is one JSON text with 67 bytes a chunk. It is never in memory as a whole. */

const ID_BYTES = 32
/** An id in quotation marks, and the comma or bracket after it. */
const ENTRY_LENGTH = 67
const IDS_PER_PIECE = 1000
const CONTENT = '"content":['

/** A file as the ids of its chunks, which have one size except for the last. */
export class ChunkList {
  readonly sizeBytes: number
  readonly chunkBytes: number
  readonly count: number
  private readonly ids: Buffer

  constructor(sizeBytes: number, chunkBytes: number) {
    this.sizeBytes = sizeBytes
    this.chunkBytes = chunkBytes
    this.count = Math.ceil(sizeBytes / chunkBytes)
    this.ids = Buffer.alloc(this.count * ID_BYTES)
  }

  idAt(chunk: number): string {
    return this.ids.toString('hex', chunk * ID_BYTES, (chunk + 1) * ID_BYTES)
  }

  set(chunk: number, id: string): void {
    this.ids.write(id, chunk * ID_BYTES, ID_BYTES, 'hex')
  }

  lengthAt(chunk: number): number {
    return Math.min(this.chunkBytes, this.sizeBytes - chunk * this.chunkBytes)
  }

  /** Keeps the chunks that are complete in both sizes. The others get an id that no chunk has. */
  resized(sizeBytes: number): ChunkList {
    if (sizeBytes === this.sizeBytes) return this
    const list = new ChunkList(sizeBytes, this.chunkBytes)
    this.ids.copy(list.ids, 0, 0, Math.floor(Math.min(sizeBytes, this.sizeBytes) / this.chunkBytes) * ID_BYTES)
    return list
  }
}

/** Files by name. */
export type Tree = Map<string, ChunkList>

export function* formatTree(tree: Tree, time: string): Generator<string> {
  const attributes = { type: 'file', mode: 0o600, mtime: time, atime: time, ctime: time, uid: 0, gid: 0 }
  // restic requires this order.
  const sorted = [...tree].sort(([a], [b]) => (a < b ? -1 : 1))
  yield '{"nodes":['
  for (const [position, [name, list]] of sorted.entries()) {
    const node = JSON.stringify({ name, ...attributes, size: list.sizeBytes })
    yield `${position > 0 ? ',' : ''}${node.slice(0, -1)},${CONTENT}`
    for (let first = 0; first < list.count; first += IDS_PER_PIECE) {
      const ids = Array.from({ length: Math.min(IDS_PER_PIECE, list.count - first) }, (_, at) => list.idAt(first + at))
      yield `${first > 0 ? ',' : ''}"${ids.join('","')}"`
    }
    yield ']}'
  }
  yield ']}\n'
}

/**
 * Fills the lists of `tree`, which has the sizes that the snapshot names. A file with fewer chunks is damaged:
 * `restic repair snapshots` leaves out the missing ones, which shifts the rest of a disk.
 */
export async function parseTree(pieces: AsyncIterable<Buffer>, tree: Tree): Promise<void> {
  const incomplete = new Set(tree.keys().filter(name => tree.get(name)?.count !== 0))
  let text = ''
  let file: { name: string; list: ChunkList | undefined; count: number } | undefined
  /** Returns how much of the text it has used. */
  const step = (at: number): number => {
    if (file === undefined) {
      const end = text.indexOf(CONTENT, at)
      if (end < 0) return 0
      const node = text.slice(at, end)
      const name = /^"name":"([^"]*)"/.exec(node.slice(node.lastIndexOf('"name":"')))?.[1] ?? ''
      file = { name, list: tree.get(name), count: 0 }
      return end + CONTENT.length - at
    }
    if (text[at] === ']') {
      if (file.count === file.list?.count) incomplete.delete(file.name)
      file = undefined
      return 1
    }
    if (at + ENTRY_LENGTH > text.length) return 0
    if (file.list !== undefined && file.count < file.list.count)
      file.list.set(file.count, text.slice(at + 1, at + ENTRY_LENGTH - 2))
    file.count++
    return text[at + ENTRY_LENGTH - 1] === ',' ? ENTRY_LENGTH : ENTRY_LENGTH - 1
  }
  for await (const piece of pieces) {
    text += piece.toString('latin1')
    let at = 0
    for (let used = step(at); used > 0; used = step(at)) at += used
    text = text.slice(at)
  }
  if (incomplete.size > 0) throw failure('damaged', `${[...incomplete].join(', ')} is incomplete`)
}
