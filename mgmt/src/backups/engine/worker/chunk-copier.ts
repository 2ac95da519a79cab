import type { ByteRange } from '../../../core/lib/block-map.ts'
import { NbdClient } from '../../../system/nbd/client.ts'
import { ALLOCATION } from '../../../system/nbd/wire.ts'
import { piecesOf } from '../backends/backend.ts'
import type { DiskSource } from '../engine.driver.ts'
import { failure } from '../failure.rules.ts'
import { sha256 } from '../repository/crypto.ts'
import type { PackWriter } from '../repository/pack-writer.ts'

type Export = Pick<DiskSource, 'name' | 'socket' | 'exportName' | 'sizeBytes'>

export type Copier = {
  /** Reads chunks, and adds the new ones to a pack. Returns their ids, and undefined for those that are all zeros. */
  copy(source: Export, chunks: ByteRange[]): Promise<(string | undefined)[]>
  /** Must be called between two disks. */
  disconnect(): Promise<void>
}

const ZEROS = Buffer.alloc(64 * 1024)

const isZero = (data: Buffer) =>
  piecesOf([data], ZEROS.length).every(piece => piece.equals(ZEROS.subarray(0, piece.length)))

export async function connectTo(source: Export, context: string, signal: AbortSignal): Promise<NbdClient> {
  const client = await NbdClient.open(source.socket, source.exportName, context, signal)
  if (client.sizeBytes === source.sizeBytes) return client
  client.close()
  throw failure('source', `${source.name} has ${client.sizeBytes} bytes instead of ${source.sizeBytes}`)
}

/** `claim` tells which of these chunks this copier has to store. */
export function chunkCopier(
  packs: PackWriter,
  claim: (ids: string[]) => boolean[] | Promise<boolean[]>,
  signal: AbortSignal,
): Copier {
  let connecting: Promise<NbdClient> | undefined
  const spareBuffers: Buffer[] = []
  return {
    async copy(source, chunks) {
      connecting ??= connectTo(source, ALLOCATION, signal)
      const client = await connecting
      const [bytes, spare] = [chunks.reduce((sum, { length }) => sum + length, 0), spareBuffers.pop()]
      const buffer = spare !== undefined && spare.length >= bytes ? spare : Buffer.allocUnsafe(bytes)
      const ids: (string | undefined)[] = []
      const dataById = new Map<string, Buffer>()
      let at = 0
      // One read at a time, so that the guests' requests do not wait behind a long queue.
      for (const { offset, length } of chunks) {
        const data = buffer.subarray(at, at + length)
        at += length
        await client.read(offset, data)
        const id = isZero(data) ? undefined : sha256([data])
        ids.push(id)
        if (id !== undefined) dataById.set(id, data)
      }
      const isOurs = await claim([...dataById.keys()])
      for (const [id, data] of dataById.entries().filter((_, position) => isOurs[position])) await packs.add(id, data)
      spareBuffers.push(buffer)
      return ids
    },
    async disconnect() {
      const client = await connecting
      connecting = undefined
      client?.close()
    },
  }
}
