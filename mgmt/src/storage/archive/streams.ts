import type { Piece } from '../storage.driver.ts'

/** Reads up to `length` bytes; fewer at the end. `position` is never lower than in the call before. */
export type ReadForward = (position: number, length: number) => Promise<Buffer>

/** A stream that begins at `position` in its file. */
export interface Opened {
  chunks: AsyncIterable<Buffer>
  position: number
}

/** Shorter gaps are cheaper to read than to skip with a new request. */
const SKIP_BYTES = 1024 * 1024

/**
 * Reads parts of a stream, and keeps no more of it in memory than the last one. With `reopen`, long gaps are skipped
 * for as long as the source supports that.
 */
export function streamReader(
  chunks: AsyncIterable<Buffer>,
  reopen?: (from: number) => Promise<Opened>,
): { read: ReadForward } & AsyncDisposable {
  let source = chunks[Symbol.asyncIterator]()
  let buffered: Buffer = Buffer.alloc(0)
  /** The position after `buffered`. */
  let end = 0
  let skip = reopen
  return {
    async read(position, length) {
      if (skip !== undefined && position - end > SKIP_BYTES) {
        await source.return?.()
        const opened = await skip(position)
        if (opened.position !== position) skip = undefined
        source = opened.chunks[Symbol.asyncIterator]()
        end = opened.position
      }
      const fromPosition = (bytes: Buffer) => bytes.subarray(Math.max(0, bytes.length - (end - position)))
      const parts = position < end ? [fromPosition(buffered)] : []
      while (end < position + length) {
        const { done, value } = await source.next()
        if (done) break
        end += value.length
        if (position < end) parts.push(fromPosition(value))
      }
      buffered = parts.length === 1 && parts[0] ? parts[0] : Buffer.concat(parts)
      return buffered.subarray(0, length)
    },
    async [Symbol.asyncDispose]() {
      await source.return?.()
    },
  }
}

/** The whole stream from its beginning, including the bytes that `read` has already consumed. */
export async function* chunksOf(read: ReadForward): AsyncGenerator<Buffer> {
  for (let position = 0; ;) {
    const chunk = await read(position, 64 * 1024)
    if (chunk.length === 0) return
    yield chunk
    position += chunk.length
  }
}

/** A stream as the content of a single file. */
export async function* asOneFile(chunks: AsyncIterable<Buffer>): AsyncGenerator<Piece> {
  let position = 0
  for await (const bytes of chunks) {
    yield { file: 0, position, bytes }
    position += bytes.length
  }
}

/** The same stream, which reports the number of bytes so far. */
export async function* counted(chunks: AsyncIterable<Buffer>, report: (done: number) => void): AsyncGenerator<Buffer> {
  let done = 0
  for await (const chunk of chunks) {
    done += chunk.length
    report(done)
    yield chunk
  }
}
