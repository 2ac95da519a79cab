import { withDeadline } from '../../core/lib/deadline.ts'

/** Prometheus gives up on a scrape after ten seconds. */
const TIMEOUT_MS = 2_000
/** A value whose refresh hangs for this long is no longer reported. */
const HANG_MS = 60_000

/**
 * Caches readings that start programs or may hang. Only scrapes refresh them, and one that fails is undefined, so that
 * a failing disk does not take all other metrics with it.
 */
export function slowReadings<T>(seconds: number, read: (id: string) => Promise<T>) {
  const entries = new Map<string, { value: T | undefined; at: number; isReading: boolean }>()
  return async (id: string): Promise<T | undefined> => {
    const entry = entries.get(id) ?? { value: undefined, at: Number.NEGATIVE_INFINITY, isReading: false }
    const age = performance.now() - entry.at
    if (entry.isReading) return age < HANG_MS ? entry.value : undefined
    if (age < seconds * 1000) return entry.value
    entries.set(id, Object.assign(entry, { at: performance.now(), isReading: true }))
    const refresh = async () => {
      entry.value = await read(id).catch(() => undefined)
      entry.isReading = false
    }
    await withDeadline(refresh(), TIMEOUT_MS, 'still reading').catch(() => {})
    return entry.value
  }
}
