import { EventEmitter, once } from 'node:events'
import type { statements } from './sqlite.sql.ts'
import { type Change, CompactedError, type Store } from './store.ts'

/** Changes per read: limits the memory of a slow watcher. */
const WATCH_BATCH = 256

/** Watches that read the history table, and the signal that it has new entries. */
export interface History {
  watch: Store['watch']
  /** Notifies watchers that the revision has advanced. */
  advance(): void
  /** Resolves when the revision has advanced; rejects when `signal` is aborted. */
  advanced(signal: AbortSignal): Promise<void>
}

/** A watch that has read everything up to `revision`, and waits for `event`. */
interface Waiting {
  readonly prefix: string
  readonly event: symbol
  revision: number
}

/**
 * The database guarantees order and completeness, and a slow watcher takes no memory. Watches end when `closed` is
 * aborted.
 */
export function history(sql: ReturnType<typeof statements>, closed: AbortSignal): History {
  const emitter = new EventEmitter().setMaxListeners(0)
  const emitted = async (event: string | symbol, signal: AbortSignal) => void (await once(emitter, event, { signal }))
  const waiting = new Set<Waiting>()

  const wake = (watch: Waiting) => {
    waiting.delete(watch)
    emitter.emit(watch.event)
  }

  /** The service has dozens of watches, and a commit concerns few. The others skip it without a query of their own. */
  function wakeConcerned(): void {
    if (waiting.size === 0) return
    const [revision, compacted] = [sql.revision(), sql.compacted()]
    const keys = sql.changedKeys(Math.min(...[...waiting].map(watch => watch.revision)))
    for (const watch of [...waiting]) {
      if (watch.revision <= compacted || keys.some(key => key.startsWith(watch.prefix))) wake(watch)
      else watch.revision = Math.max(watch.revision, revision)
    }
  }

  function advance(): void {
    emitter.emit('advanced')
    try {
      wakeConcerned()
    } catch {
      // The commit has succeeded. Each watch reports the error when it reads.
      for (const watch of [...waiting]) wake(watch)
    }
  }

  async function* watch(prefix: string, fromRevision: number, signal: AbortSignal): AsyncGenerator<Change> {
    const ended = AbortSignal.any([signal, closed])
    const event = Symbol(prefix)
    let position = { revision: fromRevision, ordinal: Number.MAX_SAFE_INTEGER }
    while (!ended.aborted) {
      // The compacted history after `position` may have contained changes under the prefix.
      const whole = position.ordinal === Number.MAX_SAFE_INTEGER ? 1 : 0
      if (position.revision + whole <= sql.compacted()) throw new CompactedError(sql.compacted())
      const until = sql.revision()
      const changes = sql.changes(position, until, prefix, WATCH_BATCH)
      for (const { change, position: reached } of changes) {
        position = reached
        yield change
        if (ended.aborted) return
      }
      if (changes.length === WATCH_BATCH) continue
      // Everything up to `until` was read, even if nothing was under the prefix.
      if (until > position.revision) position = { revision: until, ordinal: Number.MAX_SAFE_INTEGER }
      if (sql.revision() !== until) continue
      const idle = { prefix, event, revision: position.revision }
      waiting.add(idle)
      try {
        await emitted(event, ended)
      } catch {
        return
      } finally {
        waiting.delete(idle)
      }
      if (idle.revision > position.revision) position = { revision: idle.revision, ordinal: Number.MAX_SAFE_INTEGER }
    }
  }

  return { watch, advance, advanced: signal => emitted('advanced', signal) }
}
