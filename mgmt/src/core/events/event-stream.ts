import { Readable } from 'node:stream'
import type { ApiEvent } from './event.schema.ts'
import type { NumberedEventHub } from './hub.ts'

export interface EventStreamOptions {
  /** `Last-Event-ID` of the client: later events are replayed. */
  after: number | undefined
  /** Filters the events that this client may see. */
  mayRead: (event: ApiEvent) => boolean
  /** Checked at every heartbeat; the stream ends with the client's session or token. */
  stillAllowed: () => boolean
  heartbeatMs: number
  /** Maximum number of buffered bytes; a slower client is disconnected and reconnects with a replay. */
  maxBuffered: number
}

const frame = (id: number, event: string, data: unknown): string =>
  `id: ${id}\nevent: ${event}\ndata: ${JSON.stringify(data)}\n\n`

/**
 * Server-Sent Events. The first event is `ready`, or `lost` when the events after `Last-Event-ID` are no longer
 * buffered or are too many: the client then fetches everything again. Both carry the number at which the stream
 * continues.
 */
export function eventStream(hub: NumberedEventHub, options: EventStreamOptions): Readable {
  const stream = new Readable({ read() {} })
  const send = (text: string) => {
    if (stream.destroyed) return
    stream.push(text)
    if (stream.readableLength > options.maxBuffered) stream.destroy(new Error('client is too slow'))
  }
  const listener = (event: ApiEvent) => {
    if (options.mayRead(event)) send(frame(event.seq, event.type, event))
  }
  const end = () => stream.destroy()

  let lost = false
  const ready = options.after ?? hub.seq
  const replay: ApiEvent[] = []
  let live = false
  let unsubscribe = hub.subscribe(
    options.after,
    event => (live ? listener(event) : replay.push(event)),
    () => {
      if (live) end()
      lost = true
    },
  )
  const frames = replay.filter(options.mayRead).map(event => frame(event.seq, event.type, event))
  // A replay larger than the buffer would disconnect the client every time it reconnects.
  const exceedsBuffer = frames.reduce((sum, text) => sum + text.length, 0) > options.maxBuffered / 2
  if (lost) unsubscribe = hub.subscribe(undefined, listener, end)
  const begin =
    lost || exceedsBuffer
      ? [frame(hub.seq, 'lost', {})]
      : [frame(ready, 'ready', { unchangedMs: hub.unchangedMs }), ...frames]
  for (const text of begin) send(text)
  live = true

  const heartbeat = setInterval(() => {
    if (options.stillAllowed()) send(': heartbeat\n\n')
    else stream.push(null)
  }, options.heartbeatMs).unref()
  stream.once('close', () => {
    clearInterval(heartbeat)
    unsubscribe()
  })
  return stream
}
