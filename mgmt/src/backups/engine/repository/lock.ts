import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { readTextNow } from '../../../system/files/files.ts'
import { failure, failureOf } from '../failure.rules.ts'
import type { OpenRepository } from './repository.ts'

/** These three are restic's protocol. The last gives a lock that was written at the same time a chance to be listed. */
const [RENEW_MS, STALE_MS, SETTLE_MS] = [5 * 60_000, 30 * 60_000, 200]
const MAX_LISTINGS = 10

interface LockFile {
  time: string
  exclusive: boolean
  hostname: string
  username: string
  pid: number
  /** Only in our locks. Hosts of two sites may have the same name. */
  machine?: string | undefined
}

const machineId = () => readTextNow('/etc/machine-id')?.trim() ?? ''

function isStale(lock: LockFile): boolean {
  if (Date.now() - Date.parse(lock.time) > STALE_MS) return true
  const isLocal = lock.hostname === hostname() && lock.machine === machineId()
  return isLocal && !readTextNow(`/proc/${Number(lock.pid)}/cmdline`)
}

/**
 * Removes the stale locks, and fails if another one conflicts. Not by `restic unlock`, which judges by the host name
 * alone, and sends SIGHUP to whatever process has the id by now.
 */
export async function requireAccess(repository: OpenRepository, access: 'shared' | 'exclusive'): Promise<void> {
  for (let listing = 0; listing < MAX_LISTINGS; listing++) {
    let isComplete = true
    for (const id of await repository.ids('locks')) {
      const lock = await repository.load<LockFile>('locks', id)
      // It may have been renewed, under a name that this listing lacks.
      if (lock === undefined) isComplete = false
      else if (isStale(lock)) await repository.backend.remove(`locks/${id}`)
      else if (lock.exclusive || access === 'exclusive') throw failure('busy', `on ${lock.hostname}`)
    }
    if (isComplete) return
  }
  throw failure('busy')
}

export interface SharedLock extends AsyncDisposable {
  /** Fails unless the lock was held without a gap. */
  verify(): Promise<void>
}

/** Keeps restic from deleting anything. */
export async function lockShared(repository: OpenRepository, renewMs = RENEW_MS): Promise<SharedLock> {
  const owner = {
    exclusive: false,
    hostname: hostname(),
    username: 'limiquantix',
    pid: process.pid,
    machine: machineId(),
  }
  const write = () => repository.save('locks', { ...owner, time: new Date().toISOString() } satisfies LockFile)
  // One that cannot be removed becomes stale.
  const remove = (id: string) => repository.backend.remove(`locks/${id}`).catch(() => {})
  let current = await write()
  let isLost = false
  const inTurn = inTurns()
  const check = async () => {
    isLost ||= (await repository.load('locks', current)) === undefined
  }
  const renew = async () => {
    let spare = await write()
    try {
      await check()
      ;[current, spare] = [spare, current]
    } finally {
      await remove(spare)
    }
  }
  // After a failed renewal the old lock holds until it is removed as stale, which `verify` notices.
  const timer = setInterval(() => void inTurn(renew), renewMs).unref()
  const release = () => {
    clearInterval(timer)
    return inTurn(() => remove(current))
  }
  try {
    await delay(SETTLE_MS)
    await requireAccess(repository, 'shared')
  } catch (error) {
    await release()
    throw error
  }
  return {
    async verify() {
      await inTurn(check)
      if (isLost) throw failure('lock_lost')
    },
    [Symbol.asyncDispose]: release,
  }
}

/** A target that is full or read-only can still be read, without a lock. */
export async function lockForReading(repository: OpenRepository): Promise<SharedLock | undefined> {
  try {
    return await lockShared(repository)
  } catch (error) {
    if (failureOf(error) === 'full' || failureOf(error) === 'refused') return undefined
    throw error
  }
}
