import type { Readable } from 'node:stream'
import { type ServerSentOptions, serverSentEvents } from '../../core/events/server-sent.ts'
import type { LogEntry } from './log.schema.ts'

export interface LogStreamOptions extends ServerSentOptions {
  entries: (signal: AbortSignal) => AsyncIterable<LogEntry>
}

const frame = (entry: LogEntry): string => `id: ${entry.cursor}\nevent: entry\ndata: ${JSON.stringify(entry)}\n\n`

/**
 * Journal entries as Server-Sent Events. The id of each is its cursor, so that a client continues where it stopped with
 * `Last-Event-ID`.
 */
export function logStream(options: LogStreamOptions): Readable {
  const { stream, send, end, ended } = serverSentEvents(options)
  const run = async () => {
    for await (const entry of options.entries(ended)) {
      send(frame(entry))
      if (stream.destroyed || ended.aborted) return
    }
    end()
  }
  send('event: ready\ndata: {}\n\n')
  run().catch((error: unknown) => stream.destroy(error instanceof Error ? error : new Error(String(error))))
  return stream
}
