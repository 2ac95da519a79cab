import type { Logger } from 'pino'
import { ApiError } from '../../core/api/errors.ts'
import type { Records, Revised } from '../../core/kinds/record-store.ts'

export interface BufferedRecords<T> {
  start(signal: AbortSignal): Promise<void>
  all(): T[]
  get(id: string): T | undefined
  /**
   * Writes a record, or deletes it, on the condition that it is still the one that `get` returns. Resolves with false
   * when it is not.
   */
  put(id: string, value: T | undefined): Promise<boolean>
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
  records: Records<T>,
  options: { changed(): void; log: Pick<Logger, 'error' | 'warn'> },
): BufferedRecords<T> {
  const { changed, log } = options
  const saved = new Map<string, Known<T>>()
  const waiting = new Map<string, Known<T>>()

  const note = (id: string, record: Revised<T> | undefined) => {
    // This host's copy of the store may lag behind its own writes.
    if (record !== undefined && record.revision < (saved.get(id)?.revision ?? 0)) return
    if (record === undefined) saved.delete(id)
    else saved.set(id, record)
    changed()
  }
  const commit = async (id: string, { value, revision }: Known<T>): Promise<boolean> => {
    if (value === undefined) {
      const isDeleted = await records.delete(id, revision)
      if (isDeleted) saved.delete(id)
      return isDeleted
    }
    const next = await records.put(id, value, revision)
    if (next !== undefined) saved.set(id, { value, revision: next })
    return next !== undefined
  }
  const isAway = (error: unknown) => error instanceof ApiError && error.code === 'unavailable'

  return {
    start: async signal => await records.follow(note, { signal, log }),
    all() {
      const merged = new Map([...saved, ...waiting])
      return [...merged.values()].flatMap(({ value }) => (value === undefined ? [] : [value]))
    },
    get: id => (waiting.get(id) ?? saved.get(id))?.value,
    async put(id, value) {
      const change = { value, revision: saved.get(id)?.revision ?? 0 }
      try {
        if (waiting.has(id)) waiting.set(id, change)
        else if (!(await commit(id, change))) return false
      } catch (error) {
        if (!isAway(error)) throw error
        waiting.set(id, change)
      }
      changed()
      return true
    },
    async catchUp() {
      for (const [id, change] of waiting) {
        try {
          await commit(id, change)
        } catch (error) {
          if (isAway(error)) return
          throw error
        }
        if (waiting.get(id) === change) waiting.delete(id)
        changed()
      }
    },
  }
}
