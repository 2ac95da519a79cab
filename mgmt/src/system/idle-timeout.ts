import type { Readable } from 'node:stream'

/** A request body ended because the client sent nothing for too long. */
export class IdleTimeoutError extends Error {
  constructor(idleMs: number) {
    super(`no data for ${idleMs / 1000} s`)
    this.name = 'IdleTimeoutError'
  }
}

/**
 * The chunks of a body as buffers. Throws `IdleTimeoutError` and destroys the body when the next chunk takes longer
 * than `idleMs`. The time for processing a chunk does not count, so a slow disk is no problem. A body that is not read
 * completely is left open, so that a response can still be sent on its connection.
 */
export async function* withIdleTimeout(body: Readable, idleMs: number): AsyncGenerator<Buffer, undefined> {
  let isWaiting = true
  const silence: NodeJS.Timeout = setTimeout(() => {
    if (isWaiting) body.destroy(new IdleTimeoutError(idleMs))
  }, idleMs)
  try {
    for await (const chunk of body.iterator({ destroyOnReturn: false })) {
      isWaiting = false
      yield Buffer.isBuffer(chunk) ? chunk : Buffer.from(chunk)
      isWaiting = true
      silence.refresh()
    }
  } finally {
    clearTimeout(silence)
  }
}
