import { ApiError } from '../../../core/api/errors.ts'
import { pollUntil } from '../../../core/lib/retry.ts'
import { usableBytesIn } from '../../../storage/storage.rules.ts'
import { spaceOf } from '../../../system/files/files.ts'

const POLL_MS = 200

export const scratchIsFull = () =>
  new ApiError(
    'no_space',
    'The local storage of the host is too full to hold the blocks that the guest overwrites during a backup or a replication. Free up space there.',
  )

/**
 * When its scratch file cannot grow, the write of a guest fails. So a backup ends at the reserve of the pool: this throws
 * when that is reached already, and otherwise calls `onFull` once. Returns the function that stops watching.
 */
export async function watchScratch(directory: string, onFull: (error: ApiError) => void): Promise<() => void> {
  const isFull = async () => usableBytesIn(await spaceOf(directory)) === 0
  if (await isFull()) throw scratchIsFull()
  const stopping = new AbortController()
  const { signal } = stopping
  pollUntil(() => isFull().catch(() => true), { everyMs: POLL_MS, signal }).then(
    () => signal.aborted || onFull(scratchIsFull()),
    () => {},
  )
  return () => stopping.abort()
}
