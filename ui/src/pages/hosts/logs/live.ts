import { useEffect, useRef, useState } from 'react'
import type { LogEntry } from '../../../../../mgmt/api-types.ts'
import type { LogFilter } from '../../../../../mgmt/src/host/logs/log.schema.ts'
import { apiUrl } from '../../../api/client.ts'

/** Maximum number of entries in the live view. */
const MAX_LIVE = 5_000
/** Delay after the service refused the stream. */
const RETRY_MS = 4_000
/** New entries are rendered in batches. */
const SHOW_EVERY_MS = 150

export type LiveState = 'off' | 'connecting' | 'live' | 'lost'

/** Puts newer entries first, and removes the oldest above the maximum. */
export function withNewer(shown: readonly LogEntry[], newer: readonly LogEntry[], max = MAX_LIVE): LogEntry[] {
  return [...[...newer].reverse(), ...shown].slice(0, max)
}

type Options = { hostId: string; filter: LogFilter; after: string | undefined; on: boolean }

/**
 * Follows the journal while `on`: entries after the cursor `after`, newest first. After an interruption the browser
 * continues at the last cursor.
 */
export function useLiveLogs({ hostId, filter, after, on }: Options): {
  entries: readonly LogEntry[]
  state: LiveState
} {
  const [entries, setEntries] = useState<readonly LogEntry[]>([])
  const [state, setState] = useState<LiveState>('off')
  const last = useRef<string | undefined>(undefined)
  const { unit, priority, text } = filter

  // A different cursor belongs to a different search.
  // biome-ignore lint/correctness/useExhaustiveDependencies: `after` changes with the search
  useEffect(() => {
    last.current = undefined
    setEntries([])
  }, [after, hostId])

  useEffect(() => {
    if (!on) return setState('off')
    let source: EventSource | undefined
    let retry: ReturnType<typeof setTimeout> | undefined
    let waiting: LogEntry[] = []
    const show = () => {
      if (waiting.length === 0) return
      const newer = waiting
      waiting = []
      setEntries(shown => withNewer(shown, newer))
    }
    const timer = setInterval(show, SHOW_EVERY_MS)
    const connect = () => {
      const query = { unit, priority, text, after: last.current ?? after }
      source = new EventSource(apiUrl('/hosts/{id}/logs/follow', { params: { id: hostId }, query }))
      source.addEventListener('entry', (event: MessageEvent<string>) => {
        // The service guarantees the type.
        const entry = JSON.parse(event.data) as LogEntry
        last.current = entry.cursor
        waiting.push(entry)
        if (waiting.length > MAX_LIVE) waiting = waiting.slice(-MAX_LIVE)
      })
      source.addEventListener('ready', () => setState('live'))
      source.onerror = () => {
        setState('lost')
        if (source?.readyState === EventSource.CLOSED) retry = setTimeout(connect, RETRY_MS)
      }
    }
    setState('connecting')
    connect()
    return () => {
      source?.close()
      clearTimeout(retry)
      clearInterval(timer)
      // The cursor is already past these entries, so resuming would not bring them again.
      show()
    }
  }, [hostId, unit, priority, text, after, on])

  return { entries, state }
}
