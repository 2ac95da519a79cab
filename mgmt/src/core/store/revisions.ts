/** Revisions that a store can use up in a second, on average, before its successor's could be the same. */
const PER_SECOND = 2 ** 20

/**
 * The first revision of a store that takes over from one at revision `current`. Revisions are ETags, and caches compare
 * them, so they must never repeat or decrease when a host joins or leaves a cluster. A value derived from the time is
 * higher than all earlier ones of either store, and stays exact in a double until the year 2242.
 */
export function firstRevision(current: number, now = Date.now()): number {
  return Math.max(current, Math.floor(now / 1000) * PER_SECOND)
}

/**
 * Whether `revision` of a record is newer than the known one. Reads overlap, so an older one may arrive later; a much
 * lower one belongs to another store, which this host has joined or returned to.
 */
export const isLater = (revision: number, known: number): boolean => revision > known || known - revision >= PER_SECOND
