const MAX_ENTRIES = 10_000
const MAX_PER_OWNER = 20

/**
 * Remembers the steps of logins for a while. Each entry counts against an owner, a user or an address. An owner who has
 * too many loses the oldest; when the map is full, the owner with the most does.
 */
export function expiringMap<Value>(lifetimeMs: number, { perOwner = MAX_PER_OWNER, max = MAX_ENTRIES } = {}) {
  const entries = new Map<string, { value: Value; owner: string; until: number }>()
  /** Oldest first. */
  const keysOf = new Map<string, Set<string>>()

  const get = (key: string): Value | undefined => {
    const entry = entries.get(key)
    return entry !== undefined && entry.until > performance.now() ? entry.value : undefined
  }
  const remove = (key: string): void => {
    const owner = entries.get(key)?.owner
    if (owner === undefined) return
    entries.delete(key)
    const keys = keysOf.get(owner)
    if (keys?.delete(key) && keys.size === 0) keysOf.delete(owner)
  }
  const removeOldest = ([oldest = '']: Iterable<string>) => remove(oldest)
  const largestShare = () => keysOf.values().reduce((most, keys) => (keys.size > most.size ? keys : most))

  return {
    get,
    set(key: string, value: Value, owner: string): void {
      remove(key)
      for (const [oldest, { until }] of entries) {
        if (until > performance.now()) break
        remove(oldest)
      }
      const own = keysOf.get(owner) ?? new Set()
      keysOf.set(owner, own.add(key))
      entries.set(key, { value, owner, until: performance.now() + lifetimeMs })
      if (own.size > perOwner) removeOldest(own)
      else if (entries.size > max) removeOldest(largestShare())
    },
    /** Returns a value only once. */
    take(key: string): Value | undefined {
      const value = get(key)
      remove(key)
      return value
    },
  }
}
