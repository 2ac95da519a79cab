const MAX_ENTRIES = 10_000

/** Remembers the steps of logins for a while. When it is full, it forgets the oldest. */
export function expiringMap<Value>(lifetimeMs: number) {
  const entries = new Map<string, { value: Value; until: number }>()
  const get = (key: string): Value | undefined => {
    const entry = entries.get(key)
    return entry !== undefined && entry.until > performance.now() ? entry.value : undefined
  }
  return {
    get,
    set(key: string, value: Value): void {
      entries.delete(key)
      for (const [oldest, { until }] of entries) {
        if (until > performance.now() && entries.size < MAX_ENTRIES) break
        entries.delete(oldest)
      }
      entries.set(key, { value, until: performance.now() + lifetimeMs })
    },
    /** Returns a value only once. */
    take(key: string): Value | undefined {
      const value = get(key)
      entries.delete(key)
      return value
    },
  }
}
