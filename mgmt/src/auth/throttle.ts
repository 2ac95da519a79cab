import { ApiError } from '../core/api/errors.ts'
import { inTurnsByKey } from '../core/lib/in-turn.ts'
import { subnetOf } from '../core/lib/ip.ts'
import { expiringMap } from './expiring-map.ts'

/** Delays after failed attempts, in milliseconds. */
interface Backoff {
  /** Failures without a penalty. */
  free: number
  /** Delay after the first failure above `free`; doubles with every further one. */
  firstMs: number
  maxMs: number
}

/** Strict per address, lenient in total, so that an attacker cannot lock the administrator out. */
const PER_ADDRESS: Backoff = { free: 5, firstMs: 2_000, maxMs: 15 * 60_000 }
const GLOBAL: Backoff = { free: 50, firstMs: 500, maxMs: 5_000 }
/** Failures are forgotten after this time without a new one. */
const FORGET_MS = 60 * 60_000
/** Addresses, and user names at an address. */
const MAX_COUNTED = 20_000
/** How long a successful login is remembered: failures from elsewhere do not delay its user and its address. */
const PROVEN_MS = 30 * 24 * 3_600_000
/**
 * Callers whose passwords are checked at the same time; a check takes 19 MiB and a thread. Those who have logged in
 * before have slots of their own, and administrators a reserve, so that no flood from others can lock them out.
 */
const SLOTS = { unknown: 4, proven: 8, administrators: 2 }
type Pool = keyof typeof SLOTS
/** Attempts of one caller that share its slot. */
const MAX_PER_SLOT = 8

interface Failures {
  count: number
  lastAt: number
}

const waitUntil = ({ count, lastAt }: Failures, { free, firstMs, maxMs }: Backoff): number =>
  count <= free ? 0 : lastAt + Math.min(maxMs, firstMs * 2 ** Math.min(30, count - free - 1))

export interface Account {
  name: string
  isAdministrator: boolean
}

export interface Throttle {
  /**
   * Runs one attempt from `address`; `attemptLogin` returns whether the secret was right. Throws `rate_limited` with
   * `details.retryAfterSeconds`. Secrets that cannot be guessed (`isLong`) are only delayed by failures of their own
   * address. Failures for an `account` stay when another user logs in from that address: otherwise each user could
   * guess the passwords of others without a delay.
   */
  attempt(address: string, attemptLogin: () => Promise<boolean>, isLong?: boolean, account?: Account): Promise<boolean>
}

/** Uses a monotonic clock: with the time of day, a wrong time server could extend a delay by years. */
export function createThrottle(now: () => number = () => performance.now()): Throttle {
  const failures = new Map<string, Failures>()
  const proven = expiringMap<true>(PROVEN_MS, { perOwner: 100 })
  const slots: Record<Pool, Map<string, number>> = { unknown: new Map(), proven: new Map(), administrators: new Map() }
  const inTurn = inTurnsByKey()
  let all: Failures = { count: 0, lastAt: 0 }

  const fresh = (known: Failures | undefined): Failures =>
    known === undefined || now() - known.lastAt > FORGET_MS ? { count: 0, lastAt: 0 } : known

  const countFailure = (key: string, weight = 1) => {
    const { count } = fresh(failures.get(key))
    failures.delete(key)
    failures.set(key, { count: count + weight, lastAt: now() })
    if (failures.size > MAX_COUNTED) failures.delete(failures.keys().next().value ?? '')
  }

  const refuse = (waitMs: number): never => {
    const retryAfterSeconds = Math.max(1, Math.ceil(waitMs / 1000))
    throw new ApiError('rate_limited', `Too many attempts. Wait ${retryAfterSeconds} s and try again.`, {
      details: { retryAfterSeconds },
    })
  }

  /** Returns the function that releases the slot. */
  const acquire = (caller: string, pools: Pool[]): (() => void) => {
    const pool = pools.find(each => slots[each].has(caller)) ?? pools.find(each => slots[each].size < SLOTS[each])
    const running = pool === undefined ? refuse(1000) : slots[pool]
    const count = running.get(caller) ?? 0
    if (count >= MAX_PER_SLOT) refuse(1000)
    running.set(caller, count + 1)
    return () => {
      const left = (running.get(caller) ?? 1) - 1
      if (left === 0) running.delete(caller)
      else running.set(caller, left)
    }
  }

  return {
    async attempt(address, attemptLogin, isLong = false, account) {
      const subnet = subnetOf(address)
      const own = account === undefined ? subnet : `${subnet} ${account.name}`
      const isReturning = account !== undefined && proven.get(own) !== undefined
      const isProven = isReturning || proven.get(subnet) !== undefined
      const isGlobal = !isProven && !isLong
      all = fresh(all)
      // Many users can share an address, so the failures of others there do not delay one who has logged in from it.
      const waits = (isReturning ? [own] : [own, subnet]).map(key => waitUntil(fresh(failures.get(key)), PER_ADDRESS))
      const until = Math.max(...waits, isGlobal ? waitUntil(all, GLOBAL) : 0)
      if (until > now()) refuse(until - now())
      const release = isReturning
        ? acquire(`user ${account.name}`, account.isAdministrator ? ['proven', 'administrators'] : ['proven'])
        : acquire(subnet, [isProven ? 'proven' : 'unknown'])
      // Counted before the check, so that concurrent attempts are not all free. An address counts each name once.
      if (own !== subnet && !isReturning) countFailure(subnet, fresh(failures.get(own)).count === 0 ? 1 : 0)
      countFailure(own)
      if (isGlobal) all = { count: all.count + 1, lastAt: now() }
      try {
        const right = await inTurn(own, attemptLogin)
        if (right) {
          for (const key of [subnet, own]) {
            failures.delete(key)
            proven.set(key, true, account?.name ?? subnet)
          }
          if (isGlobal) all = { ...all, count: Math.max(0, all.count - 1) }
        }
        return right
      } finally {
        release()
      }
    },
  }
}
