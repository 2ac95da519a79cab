import { type FileHandle, open } from 'node:fs/promises'
import { writeAll } from './files.append.ts'

const ZEROS = Buffer.alloc(64 * 1024)

/** Bytes for one of several files. Without any, it only makes the file at least `position` long. */
export interface Piece {
  /** Index of the file. */
  file: number
  position: number
  bytes: Buffer
}

export interface SparseLimits {
  /** Length of each file, including blocks of zeros, which take no space. */
  sizeBytes: number
  /** Bytes written to all files. */
  writtenBytes: number
}

/**
 * Creates files from pieces that arrive in any order, until a limit is reached. The files are not synced, and remain
 * after a failure.
 */
export async function writeSparse(
  paths: readonly string[],
  pieces: AsyncIterable<Piece>,
  limits: SparseLimits,
  signal: AbortSignal,
): Promise<'complete' | 'too-large' | 'no-space'> {
  const files: { handle: FileHandle; length: number }[] = []
  let written = 0
  try {
    for (const path of paths) files.push({ handle: await open(path, 'wx', 0o600), length: 0 })
    for await (const { file, position, bytes } of pieces) {
      signal.throwIfAborted()
      const target = files[file]
      if (target === undefined) throw new RangeError(`no file ${file}`)
      target.length = Math.max(target.length, position + bytes.length)
      if (target.length > limits.sizeBytes) return 'too-large'
      if (bytes.length <= ZEROS.length && bytes.equals(ZEROS.subarray(0, bytes.length))) continue
      written += bytes.length
      if (written > limits.writtenBytes) return 'no-space'
      await writeAll(target.handle, bytes, position)
    }
    // Zeros at the end were not written.
    for (const { handle, length } of files) await handle.truncate(length)
    return 'complete'
  } finally {
    for (const { handle } of files) await handle.close()
  }
}
