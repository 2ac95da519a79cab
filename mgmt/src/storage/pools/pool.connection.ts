import { isDeepStrictEqual } from 'node:util'
import { ApiError } from '../../core/api/errors.ts'
import type { Core } from '../../core/api/ports.ts'
import { withDeadline } from '../../core/lib/deadline.ts'
import { responseTimeout } from '../../core/lib/response-timeout.ts'
import { Availability, ConnectingError, failingFast } from '../driver/pool.availability.ts'
import type { PoolDriver, Space, VolumeDriver } from '../storage.driver.ts'
import type { PoolAccess } from '../storage.port.ts'
import type { PoolRef, PoolType } from '../types/pool.types.ts'
import type { PoolSource } from '../types/source.schema.ts'

/** An online pool that does not respond within this time is offline. */
const RESPONSE_MS = 6_000
/**
 * Timeout for connecting, and for the first response, for which nothing is cached yet. Other pools and requests do not
 * wait for it.
 */
const ATTACH_MS = 40_000
/** Growing may suspend the device, or take the lock of a shared disk, so a failed attempt is not repeated at once. */
export const GROW_RETRY_MS = 60_000

/** A pool that can be offline, as this host sees it. */
export interface PoolConnection {
  /** Never waits for the pool while that is offline; `space` returns the last known value. */
  readonly driver: VolumeDriver | PoolDriver
  status(): PoolAccess['status']
  /** Checks the pool once, and connects it when it is offline. One check at a time. True when something changed. */
  check(): Promise<boolean>
  /**
   * Switches to the new address of the storage as soon as nothing on this host uses the current one. Call it
   * periodically; it blocks while the pool hangs.
   */
  follow(source: PoolSource, isInUse: () => Promise<boolean>): Promise<void>
  /** Disconnects it from this host, and ends the checks. */
  close(): Promise<void>
}

const asProblem = (error: unknown): ApiError =>
  error instanceof ApiError
    ? error
    : new ApiError('unavailable', 'The pool is not responding. Check the host log.', { cause: error })

export function connectPool(
  { log, events, workers: parent }: Pick<Core, 'log' | 'events' | 'workers'>,
  pool: PoolRef,
  type: PoolType<PoolSource>,
  first: PoolSource,
): PoolConnection {
  let source = first
  let followed: PoolSource | undefined
  let isFollowing = false
  const presence = new Availability()
  let latest: Space = { capacityBytes: 0, availableBytes: 0 }
  let checking: Promise<boolean> | undefined
  let isClosed = false
  let growing: Promise<void> | undefined
  const workers = parent.group()
  const growth = workers.add(`pool-growth:${pool.id}`, {
    title: `Expanding the pool ${pool.name} to the size of its disks`,
    retryMs: GROW_RETRY_MS,
    alert: false,
    mayHang: true,
    when: () => type.grow !== undefined && presence.problem === undefined,
    run() {
      growing = type.grow?.(pool, source)
      return growing
    },
  })

  const ask = async () => {
    const space = await type.space(pool, source)
    latest = workers.states()[0]?.status === 'failing' ? { ...space, growthFailed: true } : space
  }
  const isInTime = (asked: Promise<void>) => {
    const { promise: late, resolve } = Promise.withResolvers<boolean>()
    const cancel = responseTimeout(presence.problem === undefined ? RESPONSE_MS : ATTACH_MS, () => resolve(false))
    return Promise.race([asked.then(() => true), late]).finally(cancel)
  }
  const note = (problem: ApiError | undefined): boolean => {
    const isOther = presence.note(problem)
    if (isOther && problem) log.warn({ err: problem, pool: pool.name }, 'a pool is offline')
    else if (isOther) log.info({ pool: pool.name }, 'a pool is online')
    return isOther
  }
  /**
   * A pool that responds late is slow, not lost, and so is one on an overloaded host. Connecting it again would take
   * longer still, and high availability would stop its guests in the meantime.
   */
  const noteSilence = (asked: Promise<void>): boolean => {
    const isChange = note(asProblem(new Error(`pool ${pool.name} took too long to respond`)))
    const silence = presence.problem
    const noteResponse = () => {
      if (presence.problem === silence && note(undefined)) events.resource('pools', pool.id, 'updated')
    }
    // The next check reports an error.
    asked.then(noteResponse, () => {})
    return isChange
  }
  const conditionOf = ({ growthFailed, headerProblem, mirrors }: Space) => [growthFailed, headerProblem, mirrors]
  const checkOnce = async (): Promise<boolean> => {
    try {
      if (presence.problem !== undefined) await type.attach(pool, source, { signal: AbortSignal.timeout(ATTACH_MS) })
      const before = conditionOf(latest)
      const asked = ask()
      const hasResponded = await isInTime(asked)
      if (isClosed) return false
      if (!hasResponded) return noteSilence(asked)
      growth.wake()
      return note(undefined) || !isDeepStrictEqual(conditionOf(latest), before)
    } catch (error) {
      return isClosed ? false : note(asProblem(error))
    }
  }

  /** Concurrent callers share the result of the running check. */
  const inTurn = (work: () => Promise<boolean>): Promise<boolean> => {
    const turn: Promise<boolean> = work().finally(() => {
      if (checking === turn) checking = undefined
    })
    checking = turn
    return turn
  }

  const opened = type.open(pool, source)
  const driver = new Proxy(failingFast(opened, presence), {
    get: (target, name) =>
      name === 'space'
        ? () => (presence.problem === undefined ? Promise.resolve(latest) : Promise.reject(presence.problem))
        : Reflect.get(target, name),
  })
  return {
    driver,
    status() {
      if (presence.problem === undefined) return 'online'
      return presence.problem instanceof ConnectingError ? 'connecting' : 'offline'
    },
    check: () => checking ?? inTurn(checkOnce),
    async follow(next, isInUse) {
      if (type.isCurrent === undefined || isFollowing || isDeepStrictEqual(next, followed)) return
      isFollowing = true
      try {
        const use = () => {
          source = next
          followed = next
        }
        const untilIdle = async () => {
          while (checking !== undefined) await checking
        }
        await untilIdle()
        if (await type.isCurrent(pool, next)) return use()
        if (await isInUse()) return
        await untilIdle()
        if (isClosed) return
        await inTurn(async () => {
          note(new ApiError('unavailable', 'The pool is reconnecting at its new address.'))
          // Retried after a failure. The next check reconnects the pool in any case.
          const problem = (error: unknown) => log.warn({ err: error, pool: pool.name }, 'a pool cannot be disconnected')
          await type.detach(pool, source).then(use, problem)
          return true
        })
      } finally {
        isFollowing = false
      }
    },
    async close() {
      isClosed = true
      note(new ApiError('unavailable', `The pool "${pool.name}" was removed.`))
      await workers.close()
      // A disk that hangs may never respond, so the pool is closed without waiting for it.
      await withDeadline(Promise.allSettled([checking, growing]), ATTACH_MS, 'the pool is hung').catch(() => {})
      await type.detach(pool, source)
    },
  }
}
