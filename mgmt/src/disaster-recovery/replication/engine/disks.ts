import { hash } from 'node:crypto'
import type { DiskSource } from '../../../backups/repository.port.ts'
import type { ByteRange } from '../../../core/lib/block-map.ts'
import type { NbdClient } from '../../../system/nbd/client.ts'
import { STATE } from '../../../system/nbd/wire.ts'
import { CHUNK_BYTES } from './frames.ts'

export type Disk = Pick<
  NbdClient,
  'sizeBytes' | 'hasContext' | 'extents' | 'read' | 'write' | 'writeZeroes' | 'flush' | 'close'
>

/** A pool in which volumes grow when they are written. */
export interface PoolSpace {
  volumeIds: string[]
  availableBytes: number
  /** Above the reserve for running VMs. */
  spareBytes: number
  /** It is the local storage. */
  hasLogs: boolean
}

/** How the engine reaches disks. */
export interface DiskAccess {
  /** With an NBD metadata context. */
  openSource(source: DiskSource, context: string, signal: AbortSignal): Promise<Disk>
  /** With the context of allocation. `release` resolves when the volume is closed. */
  openVolume(
    volumeId: string,
    signal: AbortSignal,
    mayUseReserve: boolean,
  ): Promise<{ disk: Disk; release(): Promise<void> }>
  /** The pools of `volumeIds`, each with those of `among` that it has. */
  poolsOf(volumes: { volumeIds: string[]; among: string[] }): Promise<PoolSpace[]>
}

/** The hashes of this much are requested at a time. */
export const WINDOW_BYTES = 64 * CHUNK_BYTES
/** The windows with data are requested for this much at a time. */
export const SPAN_BYTES = 1024 * WINDOW_BYTES
const READS_AHEAD = 4
const ZEROS = Buffer.alloc(CHUNK_BYTES)

export const isZero = (data: Buffer): boolean => data.equals(ZEROS.subarray(0, data.length))

/** Empty for zeros. A guest chooses its data, so the hash has to resist collisions. */
export const hashOf = (data: Buffer | undefined): string =>
  data === undefined || isZero(data) ? '' : hash('sha256', data, 'base64')

export function* piecesOf({ offset, length }: ByteRange, pieceBytes: number): Generator<ByteRange> {
  for (let at = 0; at < length; at += pieceBytes)
    yield { offset: offset + at, length: Math.min(pieceBytes, length - at) }
}

/** The results of `work` in order, while it already runs for the next items. */
export async function* workingAhead<T, R>(items: Iterable<T>, work: (item: T) => Promise<R>): AsyncGenerator<R> {
  const running: Promise<R>[] = []
  for (const item of items) {
    const result = work(item)
    // A failure is thrown in its turn.
    result.catch(() => {})
    if (running.push(result) > READS_AHEAD) yield* running.splice(0, 1)
  }
  yield* running
}

export interface Chunk extends ByteRange {
  /** Undefined where the disk is known to have zeros. */
  data?: Buffer
}

export async function readChunk(disk: Disk, { offset, length }: ByteRange): Promise<Required<Chunk>> {
  const data = Buffer.allocUnsafe(length)
  await disk.read(offset, data)
  return { offset, length, data }
}

/** The pieces of a range that may have data, by their offsets. */
export async function allocatedIn(disk: Disk, range: ByteRange, pieceBytes: number): Promise<Set<number>> {
  if (!disk.hasContext) return new Set(piecesOf(range, pieceBytes).map(({ offset }) => offset))
  const allocated = new Set<number>()
  // Twice: QEMU looks at the scratch file and then at the live disk, where the guest may have discarded the block in
  // between. By the second time, that block is in the scratch file.
  for (let pass = 0; pass < 2; pass++) {
    for await (const { offset, length, flags } of disk.extents(range.offset, range.offset + range.length)) {
      if (flags & STATE.zero) continue
      for (let at = offset - (offset % pieceBytes); at < offset + length; at += pieceBytes) allocated.add(at)
    }
  }
  return allocated
}

/** All chunks of a window; undefined when it has no data. */
export async function chunksIn(disk: Disk, window: ByteRange): Promise<AsyncGenerator<Chunk> | undefined> {
  const allocated = await allocatedIn(disk, window, CHUNK_BYTES)
  if (allocated.size === 0) return undefined
  return workingAhead(piecesOf(window, CHUNK_BYTES), async range =>
    allocated.has(range.offset) ? await readChunk(disk, range) : range,
  )
}
