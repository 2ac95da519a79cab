import type { Condition, Entry, Operation, Store } from '../../core/store/store.ts'

/** Operations in one commit: etcd takes 1,024, with their conditions. */
const BATCH = 400

/**
 * Commits more than etcd takes at once. With `known`, what is written, and `also` these keys, must be as they were when
 * these entries were read: resolves with false at the first batch for which something has changed.
 */
export async function commitInBatches(
  store: Store,
  operations: readonly Operation[],
  known?: readonly Entry[],
  also: readonly string[] = [],
): Promise<boolean> {
  const revisions = known && new Map(known.map(({ key, revision }) => [key, revision]))
  for (let at = 0; at < operations.length; at += BATCH) {
    const batch = operations.slice(at, at + BATCH)
    const keys = new Set(revisions && [...batch.map(({ key }) => key), ...also])
    const conditions: Condition[] = [...keys].map(key => ({ key, revision: revisions?.get(key) ?? 0 }))
    if (!(await store.commit(batch, conditions)).ok) return false
  }
  return true
}
