import { Readable } from 'node:stream'
import { ACCESS_CHECK_MS } from '../../core/api/access.ts'
import type { LogEntry } from './log.schema.ts'

export interface LogStreamOptions {
  entries: (signal: AbortSignal) => AsyncIterable<LogEntry>
  /** Checked at every heartbeat; the stream ends with the client's session or token. */
  stillAllowed: () => boolean
  heartbeatMs: number
  /** Maximum number of buffered bytes; a slower client is disconnected and reconnects with its last cursor. */
  maxBuffered: number
}

const frame = (entry: LogEntry): string => `id: ${entry.cursor}\nevent: entry\ndata: ${JSON.stringify(entry)}\n\n`

/**
 * Journal entries as Server-Sent Events. The id of each is its cursor, so that a client continues where it stopped with
 * `Last-Event-ID`.
 */
export function logStream({ entries, stillAllowed, heartbeatMs, maxBuffered }: LogStreamOptions): Readable {
  const closed = new AbortController()
  const stream = new Readable({ read() {} })
  const send = (text: string) => {
    if (stream.destroyed) return
    stream.push(text)
    if (stream.readableLength > maxBuffered) stream.destroy(new Error('client is too slow'))
  }
  const run = async () => {
    for await (const entry of entries(closed.signal)) {
      send(frame(entry))
      if (stream.destroyed) return
    }
    stream.push(null)
  }
  const heartbeat = setInterval(() => send(': heartbeat\n\n'), heartbeatMs).unref()
  const check = setInterval(() => stillAllowed() || stream.push(null), ACCESS_CHECK_MS).unref()
  stream.once('close', () => {
    clearInterval(heartbeat)
    clearInterval(check)
    closed.abort()
  })
  send('event: ready\ndata: {}\n\n')
  run().catch((error: unknown) => stream.destroy(error instanceof Error ? error : new Error(String(error))))
  return stream
}
