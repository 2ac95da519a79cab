/**
 * Keeps the result of `load` for each key, for `maxAgeMs` after it has arrived. Callers share a load that is under way,
 * and a failure is not kept. Old results are dropped whenever something is loaded. A caller can accept another age.
 */
export function cachedByKey<T>(load: (key: string) => Promise<T>, maxAgeMs: number) {
  const entries = new Map<string, { result: Promise<T>; loadedAt: number }>()
  const get = (key: string, acceptedMs = maxAgeMs): Promise<T> => {
    const now = performance.now()
    const known = entries.get(key)
    if (known !== undefined && now - known.loadedAt < acceptedMs) return known.result
    for (const [other, { loadedAt }] of entries) if (now - loadedAt >= maxAgeMs) entries.delete(other)
    const entry = { result: load(key), loadedAt: Number.POSITIVE_INFINITY }
    entries.set(key, entry)
    entry.result.then(
      () => {
        entry.loadedAt = performance.now()
      },
      () => entries.get(key) === entry && entries.delete(key),
    )
    return entry.result
  }
  /** The next caller loads again, even if a load is under way. Without a key, that holds for all of them. */
  const forget = (key?: string): void => (key === undefined ? entries.clear() : void entries.delete(key))
  return Object.assign(get, { forget })
}

/** `cachedByKey` for a single value. */
export function cached<T>(load: () => Promise<T>, maxAgeMs: number) {
  const byKey = cachedByKey(() => load(), maxAgeMs)
  return Object.assign((acceptedMs?: number) => byKey('', acceptedMs), { forget: () => byKey.forget() })
}
