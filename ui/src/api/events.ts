import type { QueryClient } from '@tanstack/react-query'
import type { ApiEvent, Task } from '../../../mgmt/api-types.ts'
import { createStore } from '../stores/create-store.ts'
import { apiUrl } from './client.ts'
import { createInvalidator } from './invalidate.ts'

/** State of the event stream. The UI warns when it is `lost`, because its data may be outdated. */
export const connectionStore = createStore<'connecting' | 'live' | 'lost'>('connecting')

/** Delay after the service refused the stream, for example while it starts. */
const RETRY_MS = 4000

function parse<T>(data: string): T | undefined {
  try {
    // The service guarantees the type.
    return JSON.parse(data) as T
  } catch {
    return undefined
  }
}

/**
 * Follows the event stream and keeps the cache up to date. After an interruption the service replays missed events, or
 * sends `lost` when it cannot: then everything is fetched again. `onTask` is called for every change of a task. Returns
 * a function that stops it.
 */
export function followEvents(client: QueryClient, onTask: (task: Task) => void): () => void {
  const cache = createInvalidator(client)
  let retry: ReturnType<typeof setTimeout> | undefined
  let source: EventSource | undefined
  let refused = false
  let wasReady = false

  const receive = (message: MessageEvent<string>) => {
    const event = parse<ApiEvent>(message.data)
    if (!event) return
    cache.handle(event)
    if (event.type === 'task') onTask(event.task)
  }
  // The page requests its data before the stream is open. Long lists are too expensive to fetch twice without a reason.
  const begin = (message: MessageEvent<string>) => {
    const unchangedMs = parse<{ unchangedMs?: number }>(message.data)?.unchangedMs ?? 0
    const msSincePageLoad = performance.now()
    if (!wasReady && unchangedMs < msSincePageLoad) cache.catchUp()
    wasReady = true
  }
  const connect = () => {
    source = new EventSource(apiUrl('/events'))
    source.addEventListener('ready', begin)
    source.addEventListener('resource', receive)
    source.addEventListener('task', receive)
    source.addEventListener('lost', cache.refreshAll)
    source.onopen = () => {
      connectionStore.set('live')
      if (refused) cache.refreshAll()
      refused = false
    }
    source.onerror = () => {
      connectionStore.set('lost')
      if (source?.readyState !== EventSource.CLOSED) return
      // Browsers reconnect after an interruption, but not after an error status. Fetching the session shows whether it
      // has expired.
      refused = true
      void client.invalidateQueries({ queryKey: ['session'] })
      retry = setTimeout(connect, RETRY_MS)
    }
  }
  connect()
  return () => {
    source?.close()
    cache.close()
    clearTimeout(retry)
  }
}
