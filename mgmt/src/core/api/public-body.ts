import { Transform } from 'node:stream'
import type { preParsingHookHandler } from 'fastify'

/**
 * Passes a body to its parser in one piece. Parsers keep the chunks as they arrive, and a chunk of one byte takes a
 * thousand times as much memory.
 */
const gather =
  (maxBytes: number): preParsingHookHandler =>
  (_request, _reply, payload, done) => {
    // One byte more than the limit, so that the parser rejects the body.
    const body = Buffer.alloc(maxBytes + 1)
    let length = 0
    const whole = new Transform({
      transform(piece: Buffer, _encoding, next) {
        length += piece.copy(body, length)
        next()
      },
      flush(next) {
        next(null, body.subarray(0, length))
      },
    })
    done(null, payload.pipe(whole))
  }

/** Options for unauthenticated routes with a body: they limit the memory that an incomplete request takes. */
export const publicBody = (maxBytes: number) => ({ bodyLimit: maxBytes, preParsing: gather(maxBytes) })
export const PUBLIC_BODY = publicBody(8 * 1024)
