import { isSoundDatabase, setAside } from '../damage.ts'
import type { Entry } from '../store.ts'
import { openCopy } from './copy.ts'

/**
 * Replaces a damaged or missing copy by one with `known`, until it is read from the cluster again. Resolves with
 * whether that was necessary. The damaged file is kept beside it.
 */
export async function repairCopy(
  path: string,
  known: () => Promise<{ entries: readonly Entry[]; revision: number }>,
): Promise<boolean> {
  if (isSoundDatabase(path)) return false
  const { entries, revision } = await known()
  setAside(path)
  const copy = openCopy(path, 0)
  // No cluster has this id, so the first one that responds is copied.
  const none = { cluster: 0n, offset: 0 }
  copy.replace(
    none,
    entries.map(entry => ({ ...entry, value: JSON.stringify(entry.value) })),
    revision,
  )
  copy.close()
  return true
}
