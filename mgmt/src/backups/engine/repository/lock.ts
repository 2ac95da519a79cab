import { hostname } from 'node:os'
import { setTimeout as delay } from 'node:timers/promises'
import { withDeadline } from '../../../core/lib/deadline.ts'
import { inTurns } from '../../../core/lib/in-turn.ts'
import { repeatEvery } from '../../../core/lib/repeat.ts'
import { readTextNow } from '../../../system/files/files.ts'
import type { StoredFile } from '../backends/backend.ts'
import { failure, failureOf } from '../failure.rules.ts'
import { idOf, type OpenRepository } from './repository.ts'

/** These three are restic's protocol. The last gives a lock that was written at the same time a chance to be listed. */
const RENEW_MS = 5 * 60_000
const STALE_MS = 30 * 60_000
const LISTED_AFTER_MS = 200
const MAX_LISTINGS = 10
/** How long a reader waits for a server that does not accept its lock. */
const READER_WAIT_MS = 10_000

interface LockFile {
  time: string
  exclusive: boolean
  hostname: string
  username: string
  pid: number
  /** Only in our locks. Hosts of two sites may have the same name. */
  machine?: string | undefined
}

/** A restic process that this host has started. Its locks do not name the machine. */
export interface ResticRun {
  pid: number
  startedAt: number
}

interface Holder {
  description: string
  isExclusive: boolean
  /** Unless it is renewed. */
  expiresAt: number
}

const machineId = () => readTextNow('/etc/machine-id')?.trim() ?? ''

function hasEnded(lock: LockFile, ended: readonly ResticRun[]): boolean {
  if (lock.hostname !== hostname()) return false
  if (lock.machine === undefined)
    return ended.some(({ pid, startedAt }) => pid === lock.pid && startedAt <= Date.parse(lock.time))
  return lock.machine === machineId() && !readTextNow(`/proc/${Number(lock.pid)}/cmdline`)
}

/** Undefined when the file has vanished. */
async function holderOf(repository: OpenRepository, file: StoredFile, ended: readonly ResticRun[]) {
  const byAge = file.modifiedAt + STALE_MS
  try {
    const lock = await repository.load<LockFile>('locks', idOf(file))
    if (lock === undefined) return undefined
    // A clock that is ahead must not extend a lock, so the date of its file applies instead.
    const time = Date.parse(lock.time)
    const expiresAt = hasEnded(lock, ended) ? 0 : time < Date.now() + RENEW_MS ? time + STALE_MS : byAge
    const description = `${lock.machine === undefined ? 'restic' : 'a backup or restore'} on ${lock.hostname}`
    return { description, isExclusive: lock.exclusive, expiresAt } satisfies Holder
  } catch (error) {
    if (failureOf(error) !== 'damaged') throw error
    return { description: 'an unreadable lock file', isExclusive: true, expiresAt: byAge } satisfies Holder
  }
}

function busy({ description, expiresAt }: Holder): Error {
  const minutes = Math.max(1, Math.ceil((expiresAt - Date.now()) / 60_000))
  return failure('busy', `held by ${description}; unless it is renewed, the lock expires in ${minutes} min`)
}

/**
 * Removes the stale locks, and fails if another one conflicts. Not by `restic unlock`, which judges by the host name
 * alone, and sends SIGHUP to whatever process has the id by now.
 */
export async function requireAccess(
  repository: OpenRepository,
  access: 'shared' | 'exclusive',
  ended: readonly ResticRun[] = [],
): Promise<void> {
  for (let listing = 0; listing < MAX_LISTINGS; listing++) {
    let isComplete = true
    for (const file of await repository.files('locks')) {
      const holder = await holderOf(repository, file, ended)
      // The lock may have been renewed, under a name that this listing lacks.
      if (holder === undefined) isComplete = false
      else if (holder.expiresAt < Date.now()) {
        await repository.backend.remove(file.name).catch(error => {
          // Only restic, which needs the exclusive access, respects a stale lock.
          if (access === 'exclusive' || failureOf(error) !== 'refused') throw error
        })
        // An interrupted upload leaves an empty file, which restic ignores too.
      } else if (file.sizeBytes > 0 && (holder.isExclusive || access === 'exclusive')) throw busy(holder)
    }
    if (isComplete) return
  }
  throw failure('busy')
}

export interface SharedLock extends AsyncDisposable {
  /** Fails unless the lock was held without a gap. */
  verify(): Promise<void>
}

/** Writes a lock and renews it, whichever other locks there are. */
async function holdLock(repository: OpenRepository, renewMs = RENEW_MS): Promise<SharedLock> {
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
  const renewals = repeatEvery(renewMs, () => inTurn(renew))
  return {
    async verify() {
      await inTurn(check)
      if (isLost) throw failure('lock_lost')
    },
    [Symbol.asyncDispose]() {
      renewals.stop()
      return inTurn(() => remove(current))
    },
  }
}

/** Keeps restic from deleting anything. */
export async function lockShared(
  repository: OpenRepository,
  { ended, renewMs }: { ended?: readonly ResticRun[]; renewMs?: number } = {},
): Promise<SharedLock> {
  const lock = await holdLock(repository, renewMs)
  try {
    await delay(LISTED_AFTER_MS)
    await requireAccess(repository, 'shared', ended)
    return lock
  } catch (error) {
    await lock[Symbol.asyncDispose]()
    throw error
  }
}

/**
 * Keeps a prune from starting, if the target accepts a lock. It never fails, and waits for no other lock: a reader
 * follows the data that a running prune moves.
 */
export async function lockForReading(repository: OpenRepository): Promise<AsyncDisposable> {
  const locking = holdLock(repository).catch(() => undefined)
  const held = () => withDeadline(locking, READER_WAIT_MS, 'the lock is not accepted').catch(() => undefined)
  await held()
  return { [Symbol.asyncDispose]: async () => await (await held())?.[Symbol.asyncDispose]() }
}
