import type { ApiEvent } from './event.schema.ts'
import type { EventHub } from './event-hub.ts'

type Unnumbered = ApiEvent extends infer E ? (E extends ApiEvent ? Omit<E, 'seq' | 'at'> : never) : never

/** The hub with the event numbers that the event route needs. */
export interface NumberedEventHub extends EventHub {
  /** Number of the newest event. */
  readonly seq: number
  /** Time since the newest event, or since the service started. */
  readonly unchangedMs: number
  /** Publishes an event of another host here, with a number of this hub. */
  relay(event: ApiEvent): void
  /** Whether another host published it first. */
  isRelayed(event: ApiEvent): boolean
}

/**
 * Buffers the newest `remember` events. Numbers start at the current time in milliseconds, so that they increase across
 * restarts and a client with an old number learns that it missed events.
 */
export function createEventHub(remember = 2_000): NumberedEventHub {
  const ring: ApiEvent[] = []
  const listeners = new Set<{ listener: (event: ApiEvent) => void; onLost: () => void }>()
  const relayed = new WeakSet<ApiEvent>()
  let seq = Date.now()
  let changedAt = performance.now()

  const publish = (event: Unnumbered, isRelayed = false) => {
    seq += 1
    changedAt = performance.now()
    const numbered: ApiEvent = { ...event, seq, at: new Date().toISOString() }
    if (isRelayed) relayed.add(numbered)
    ring.push(numbered)
    // In batches, because removing events one by one would move the whole array each time.
    if (ring.length >= remember * 2) ring.splice(0, ring.length - remember)
    for (const entry of [...listeners]) {
      try {
        entry.listener(numbered)
      } catch {
        // A listener that throws is removed; the publisher is not affected.
        listeners.delete(entry)
        entry.onLost()
      }
    }
  }

  return {
    get seq() {
      return seq
    },
    get unchangedMs() {
      return Math.floor(performance.now() - changedAt)
    },
    resource: (kind, id, change) => publish({ type: 'resource', kind, id, change }),
    task: task => publish({ type: 'task', task }),
    relay: event => publish(event, true),
    isRelayed: event => relayed.has(event),
    subscribe(afterSeq, listener, onLost) {
      const from = afterSeq ?? seq
      const oldest = ring[0]?.seq ?? seq + 1
      if (from > seq || from < oldest - 1) {
        onLost()
        return () => {}
      }
      for (const event of ring.filter(event => event.seq > from)) listener(event)
      const entry = { listener, onLost }
      listeners.add(entry)
      return () => void listeners.delete(entry)
    },
  }
}
