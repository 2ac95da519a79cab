import { ApiError } from '../../../core/api/errors.ts'
import { usableBytesIn } from '../../../storage/storage.rules.ts'
import { spaceOf } from '../../../system/files/files.ts'

const LOOK_MS = 200

const scratchIsFull = () =>
  new ApiError(
    'no_space',
    'The local storage of the host is too full to hold the blocks that the guest overwrites during a backup. Free up space there.',
  )

/**
 * When its scratch file cannot grow, the write of a guest fails. So a backup ends at the reserve of the pool: this throws
 * when that is reached already, and otherwise calls `onFull` once. Returns the function that stops watching.
 */
export async function watchScratch(directory: string, onFull: (error: ApiError) => void): Promise<() => void> {
  const isFull = async () => usableBytesIn(await spaceOf(directory)) === 0
  if (await isFull()) throw scratchIsFull()
  let isWatching = true
  const stop = () => {
    isWatching = false
    clearInterval(timer)
  }
  const look = async () => {
    if (!(await isFull().catch(() => true)) || !isWatching) return
    stop()
    onFull(scratchIsFull())
  }
  const timer = setInterval(() => void look(), LOOK_MS)
  return stop
}
