import type { Readable } from 'node:stream'
import type { ApiEvent } from './event.schema.ts'
import type { NumberedEventHub } from './hub.ts'
import { type ServerSentOptions, serverSentEvents } from './server-sent.ts'

export interface EventStreamOptions extends ServerSentOptions {
  /** `Last-Event-ID` of the client: later events are replayed. */
  after: number | undefined
  /** An event as this client may see it, if at all. */
  shown: (event: ApiEvent) => ApiEvent | undefined
  /** Changes with what this client may see, for which there are no events. */
  reach?: () => string | undefined
}

const frame = (id: number, event: string, data: unknown): string =>
  `id: ${id}\nevent: ${event}\ndata: ${JSON.stringify(data)}\n\n`

/**
 * Server-Sent Events. The first event is `ready`, or `lost` when the events after `Last-Event-ID` are no longer
 * buffered or are too many: the client then fetches everything again. Both carry the number at which the stream
 * continues. `lost` is also sent later, when the client has gained or lost access.
 */
export function eventStream(hub: NumberedEventHub, options: EventStreamOptions): Readable {
  let reach = options.reach?.()
  const stillAllowed = () => {
    const before = reach
    reach = options.reach?.()
    if (reach !== before) send(frame(hub.seq, 'lost', {}))
    return options.stillAllowed()
  }
  const { stream, send, ended } = serverSentEvents({ ...options, stillAllowed })
  const listener = (event: ApiEvent) => {
    const shown = options.shown(event)
    if (shown !== undefined) send(frame(shown.seq, shown.type, shown))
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
  const frames = replay.flatMap(event => options.shown(event) ?? []).map(event => frame(event.seq, event.type, event))
  // A replay larger than the buffer would disconnect the client every time it reconnects.
  const exceedsBuffer = frames.reduce((sum, text) => sum + text.length, 0) > options.maxBuffered / 2
  if (lost) unsubscribe = hub.subscribe(undefined, listener, end)
  const begin =
    lost || exceedsBuffer
      ? [frame(hub.seq, 'lost', {})]
      : [frame(ready, 'ready', { unchangedMs: hub.unchangedMs }), ...frames]
  for (const text of begin) send(text)
  live = true
  ended.addEventListener('abort', unsubscribe)
  return stream
}
