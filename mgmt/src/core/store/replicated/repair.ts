import { existsSync, renameSync, rmSync } from 'node:fs'
import { openDatabase } from '../database.ts'
import { STATE_MIGRATIONS } from '../sqlite.migrations.ts'
import type { Entry } from '../store.ts'
import { openCopy } from './copy.ts'

/** Checks all pages, because a damaged one would fail later, in the middle of an operation. */
function isSound(path: string): boolean {
  if (!existsSync(path)) return false
  try {
    const db = openDatabase(path, STATE_MIGRATIONS)
    try {
      return db.pragma('quick_check(1)', { simple: true }) === 'ok'
    } finally {
      db.close()
    }
  } catch {
    return false
  }
}

/**
 * Replaces a damaged or missing copy by one with `known`, until it is read from the cluster again. Resolves with
 * whether that was necessary. The damaged file is kept beside it.
 */
export async function repairCopy(
  path: string,
  known: () => Promise<{ entries: readonly Entry[]; revision: number }>,
): Promise<boolean> {
  if (isSound(path)) return false
  const { entries, revision } = await known()
  if (existsSync(path)) renameSync(path, `${path}.damaged`)
  for (const rest of ['-wal', '-shm']) rmSync(`${path}${rest}`, { force: true })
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
