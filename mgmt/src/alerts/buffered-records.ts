import type { Logger } from 'pino'
import { ApiError } from '../core/api/errors.ts'
import { follow } from '../core/store/follow.ts'
import type { Store } from '../core/store/store.ts'

export interface BufferedRecords<T> {
  start(signal: AbortSignal): Promise<void>
  all(): T[]
  get(key: string): T | undefined
  /**
   * Writes a record, or deletes it, on the condition that it is still the one that `get` returns. Resolves with false
   * when it is not.
   */
  put(key: string, value: T | undefined): Promise<boolean>
  /** Writes the buffered changes to the store. */
  catchUp(): Promise<void>
}

interface Known<T> {
  value: T | undefined
  revision: number
}

/**
 * Records that can change even while the cluster has no quorum, which is when alerts matter most. Changes are buffered
 * on this host until the store is writable again. What another host has stored in the meantime then wins.
 */
export function bufferedRecords<T>(
  store: Store,
  prefix: string,
  options: { parse(value: unknown): T; changed(): void; log: Pick<Logger, 'error' | 'warn'> },
): BufferedRecords<T> {
  const { parse, changed, log } = options
  const saved = new Map<string, Known<T>>()
  const waiting = new Map<string, Known<T>>()

  const note = (key: string, value: unknown, revision = 0) => {
    // This host's copy of the store may lag behind its own writes.
    if (value !== undefined && revision < (saved.get(key)?.revision ?? 0)) return
    try {
      if (value === undefined) saved.delete(key)
      else saved.set(key, { value: parse(value), revision })
      changed()
    } catch (error) {
      log.warn({ err: error, key }, 'skipping an unreadable record')
    }
  }
  const commit = async (key: string, { value, revision }: Known<T>): Promise<boolean> => {
    const operation = value === undefined ? ({ op: 'delete', key } as const) : ({ op: 'put', key, value } as const)
    const result = await store.commit([operation], [{ key, revision }])
    if (!result.ok) return false
    if (value === undefined) saved.delete(key)
    else saved.set(key, { value, revision: result.revision })
    return true
  }
  const isAway = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

  return {
    start: async signal => await follow(store, prefix, note, { signal, log }),
    all() {
      const merged = new Map([...saved, ...waiting])
      return [...merged.values()].flatMap(({ value }) => (value === undefined ? [] : [value]))
    },
    get: key => (waiting.get(key) ?? saved.get(key))?.value,
    async put(key, value) {
      const change = { value, revision: saved.get(key)?.revision ?? 0 }
      try {
        if (waiting.has(key)) waiting.set(key, change)
        else if (!(await commit(key, change))) return false
      } catch (error) {
        if (!isAway(error)) throw error
        waiting.set(key, change)
      }
      changed()
      return true
    },
    async catchUp() {
      for (const [key, change] of waiting) {
        try {
          await commit(key, change)
        } catch (error) {
          if (isAway(error)) return
          throw error
        }
        if (waiting.get(key) === change) waiting.delete(key)
        changed()
      }
    },
  }
}
