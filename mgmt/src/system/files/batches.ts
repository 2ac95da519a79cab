import { IncomingMessage } from 'node:http'
import { finished, type Readable } from 'node:stream'
import { free } from '../free-buffer.ts'
import { IdleTimeoutError } from '../idle-timeout.ts'

/** A write costs the event loop about the same for this much as for the 16 KiB that TLS delivers at a time. */
const BATCH_BYTES = 1024 ** 2
/** What a slow sender has sent is passed on after this time. */
const LINGER_MS = 100

/** The sender disconnected or fell silent. */
export class BrokenBodyError extends Error {
  override name = 'BrokenBodyError'
}

/**
 * HTTP/1 allocates each chunk for its one reader, and V8 would collect all of the service's garbage for every 64 MiB of
 * them. The chunks of HTTP/2 share their memory, and those of other streams may still belong to the sender.
 */
function release(body: Readable, { buffer, length }: Buffer): void {
  if (body instanceof IncomingMessage && body.listenerCount('data') === 1 && buffer.byteLength === length)
    (buffer as ArrayBuffer).transfer(0)
}

/**
 * The bytes of a body in batches, each valid until the next is asked for. It receives one while the caller works on
 * another, and then holds the sender back; that time does not count for `idleMs`. A body that is not read completely is
 * left open, so that a response can still be sent on its connection.
 */
export async function* inBatches(body: Readable, idleMs: number): AsyncGenerator<Buffer, undefined> {
  let [filling, yielded] = [Buffer.allocUnsafe(BATCH_BYTES), Buffer.allocUnsafe(BATCH_BYTES)]
  let length = 0
  let end: { error: unknown } | undefined
  let due = Promise.withResolvers<void>()

  const lingering = setTimeout(() => due.resolve(), LINGER_MS)
  const silence = setTimeout(() => body.isPaused() || body.destroy(new IdleTimeoutError(idleMs)), idleMs)
  const receive = (data: Buffer | string) => {
    if (length === 0) lingering.refresh()
    silence.refresh()
    const chunk = typeof data === 'string' ? Buffer.from(data) : data
    const copied = chunk.copy(filling, length)
    length += copied
    if (length === BATCH_BYTES) {
      body.pause()
      due.resolve()
    }
    if (copied < chunk.length) body.unshift(chunk.subarray(copied))
    else release(body, chunk)
  }
  const stopWatching = finished(body, { writable: false }, error => {
    clearTimeout(silence)
    end = { error }
    due.resolve()
  })
  body.on('data', receive).resume()
  try {
    while (end === undefined || length > 0) {
      if (end === undefined) await due.promise
      due = Promise.withResolvers()
      const batch = filling.subarray(0, length)
      ;[filling, yielded, length] = [yielded, filling, 0]
      if (body.isPaused()) silence.refresh()
      body.resume()
      if (batch.length > 0) yield batch
    }
    if (end.error) throw new BrokenBodyError('the body is incomplete', { cause: end.error })
  } finally {
    clearTimeout(lingering)
    clearTimeout(silence)
    stopWatching()
    body.off('data', receive).pause()
    free(filling, yielded)
  }
}
