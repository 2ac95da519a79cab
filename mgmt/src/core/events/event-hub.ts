import type { Task } from '../tasks/task.schema.ts'
import type { ApiEvent } from './event.schema.ts'

/** Publishes changes to all subscribers. Publishing never waits and never throws. */
export interface EventHub {
  resource(kind: string, id: string, change: 'created' | 'updated' | 'deleted'): void
  task(task: Task): void
  /**
   * Calls `listener` for every event after `afterSeq`. When those are no longer buffered, or the listener falls behind,
   * `onLost` is called and the subscription ends: the client has to fetch everything again.
   */
  subscribe(afterSeq: number | undefined, listener: (event: ApiEvent) => void, onLost: () => void): () => void
}
