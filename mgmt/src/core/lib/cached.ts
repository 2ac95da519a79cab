/**
 * Keeps the result of `load` for each key, for `maxAgeMs` after it has arrived. Callers share a load that is under way,
 * and a failure is not kept. Old results are dropped whenever something is loaded.
 */
export function cachedByKey<T>(load: (key: string) => Promise<T>, maxAgeMs: number) {
  const entries = new Map<string, { result: Promise<T>; expiresAt: number }>()
  const get = (key: string): Promise<T> => {
    const now = performance.now()
    const known = entries.get(key)
    if (known !== undefined && now < known.expiresAt) return known.result
    for (const [other, { expiresAt }] of entries) if (expiresAt <= now) entries.delete(other)
    const entry = { result: load(key), expiresAt: Number.POSITIVE_INFINITY }
    entries.set(key, entry)
    entry.result.then(
      () => {
        entry.expiresAt = performance.now() + maxAgeMs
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
  const byKey = cachedByKey(load, maxAgeMs)
  return Object.assign(() => byKey(''), { forget: () => byKey.forget() })
}
