import { Readable } from 'node:stream'
import { ACCESS_CHECK_MS } from '../api/access.ts'

export interface ServerSentOptions {
  /** The stream ends with the client's session, token or grants. */
  stillAllowed: () => boolean
  heartbeatMs: number
  /** Maximum number of buffered bytes; a slower client is disconnected, and reconnects with its last id. */
  maxBuffered: number
}

/** The body of a response with Server-Sent Events. `ended` is aborted when nothing more can be sent. */
export function serverSentEvents({ stillAllowed, heartbeatMs, maxBuffered }: ServerSentOptions) {
  const stream = new Readable({ read() {} })
  const ending = new AbortController()
  const send = (text: string) => {
    if (stream.destroyed || ending.signal.aborted) return
    stream.push(text)
    if (stream.readableLength > maxBuffered) stream.destroy(new Error('client is too slow'))
  }
  const heartbeat = setInterval(() => send(': heartbeat\n\n'), heartbeatMs).unref()
  const check = setInterval(() => stillAllowed() || end(), ACCESS_CHECK_MS).unref()
  const stop = () => {
    clearInterval(heartbeat)
    clearInterval(check)
    ending.abort()
  }
  const end = () => {
    stop()
    stream.push(null)
  }
  stream.once('close', stop)
  return { stream, send, end, ended: ending.signal }
}
