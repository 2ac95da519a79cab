import { setTimeout as delay } from 'node:timers/promises'
import type { Logger } from 'pino'
import { mapInSlices } from '../lib/in-slices.ts'
import { CompactedError, type Store } from './store.ts'

const RETRY_MS = 1_000
const SLICE = 500

/**
 * Reports the value of every key below `prefix`, and again whenever one changes, also by another host; `undefined` for
 * a deleted one. Resolves when all were reported once, and continues until `signal` is aborted or the store is closed.
 */
export async function follow(
  store: Store,
  prefix: string,
  tell: (key: string, value: unknown, revision?: number) => void,
  { signal, log }: { signal: AbortSignal; log: Pick<Logger, 'error'> },
): Promise<void> {
  const known = new Set<string>()
  const note = (key: string, value: unknown, revision?: number) => {
    if (value === undefined) known.delete(key)
    else known.add(key)
    tell(key, value, revision)
  }
  const readAll = async (slice = Number.POSITIVE_INFINITY): Promise<number> => {
    const { entries, revision } = await store.list(prefix)
    const present = new Set(entries.map(entry => entry.key))
    for (const key of [...known].filter(key => !present.has(key))) note(key, undefined)
    await mapInSlices(entries, slice, ({ key, value, revision }) => note(key, value, revision))
    return revision
  }

  // Later readings take one turn: between slices, they could report an older value than their follower has just written.
  let from: number | undefined = await readAll(SLICE)
  const watch = async () => {
    while (!signal.aborted) {
      try {
        from ??= await readAll()
        // The current value, not that of the change: the key may have changed again.
        for await (const { key } of store.watch(prefix, from, signal)) {
          const entry = await store.get(key)
          note(key, entry?.value, entry?.revision)
        }
        return
      } catch (error) {
        from = undefined
        if (signal.aborted || error instanceof CompactedError) continue
        log.error({ err: error, prefix }, 'changes cannot be followed; trying again')
        await delay(RETRY_MS, undefined, { signal }).catch(() => {})
      }
    }
  }
  void watch()
}
