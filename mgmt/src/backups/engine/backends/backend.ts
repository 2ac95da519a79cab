import type { ByteRange } from '../../../core/lib/block-map.ts'
import type { Pace } from '../../../core/lib/pace.ts'

export interface StoredFile {
  /** Relative to the repository, such as `index/0f3…`. */
  name: string
  sizeBytes: number
  modifiedAt: number
}

/** Where the files of a repository are. Throws the errors of `failure`. */
export interface Backend {
  /** Atomic and durable. `sha256` is that of the content, in hexadecimal. */
  put(name: string, parts: Buffer[], sha256: string): Promise<void>
  /** Undefined when the file is missing; shorter than the range when it is truncated. The caller owns the result. */
  get(name: string, range?: ByteRange): Promise<Buffer | undefined>
  /** The files below a folder at any depth; `''` for all. */
  list(folder: string): AsyncGenerator<StoredFile>
  /** Also works after the operation was cancelled, to release its lock. A missing file is not an error. */
  remove(name: string): Promise<void>
  space(): Promise<{ capacityBytes: number; availableBytes: number } | undefined>
}

export interface Traffic {
  signal: AbortSignal
  pace: Pace
  /** A user waits for the test of a location, so a wrong address is reported quickly. */
  isProbe?: boolean
  /** The target has responded to another thread, so an outage gets as much time as it would there. */
  isKnown?: boolean
}

/** Packs are read in ranges; the largest other files are indexes of about 8 MiB. */
export const MAX_FILE_BYTES = 64 * 1024 ** 2
const PIECE_BYTES = 256 * 1024

export const lengthOf = (parts: Buffer[]): number => parts.reduce((sum, part) => sum + part.length, 0)

export function* piecesOf(parts: Buffer[], bytes = PIECE_BYTES): Generator<Buffer> {
  for (const part of parts) for (let at = 0; at < part.length; at += bytes) yield part.subarray(at, at + bytes)
}

export async function* atPace(parts: Buffer[], { signal, pace }: Traffic): AsyncGenerator<Buffer> {
  for (const piece of piecesOf(parts)) {
    await pace(piece.length)
    signal.throwIfAborted()
    yield piece
  }
}
