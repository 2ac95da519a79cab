import { ApiError } from '../core/api/errors.ts'
import { subnetOf } from '../core/lib/subnet.ts'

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
/** Addresses remembered for a successful login: failures from other addresses do not delay them. */
const MAX_PROVEN = 1_000
/** Concurrent password checks: each takes 19 MiB and a thread. */
const MAX_CONCURRENT = 4

interface Failures {
  count: number
  lastAt: number
}

const waitUntil = ({ count, lastAt }: Failures, { free, firstMs, maxMs }: Backoff): number =>
  count <= free ? 0 : lastAt + Math.min(maxMs, firstMs * 2 ** Math.min(30, count - free - 1))

export interface Throttle {
  /**
   * Runs one attempt from `address`; `guess` returns whether the secret was right. Throws `rate_limited` with
   * `retryAfterSeconds` in the details, without running it, after too many failures. Secrets that are too long to guess
   * (`isLong`) are only delayed by failures of their own address. Failures for a `username` stay when another user
   * logs in from that address: otherwise each user could guess the passwords of others without a delay.
   */
  attempt(address: string, attemptLogin: () => Promise<boolean>, isLong?: boolean, username?: string): Promise<boolean>
}

/** Uses a monotonic clock: with the time of day, a wrong time server could extend a delay by years. */
export function createThrottle(now: () => number = () => performance.now()): Throttle {
  const failures = new Map<string, Failures>()
  const proven = new Set<string>()
  let all: Failures = { count: 0, lastAt: 0 }
  let running = 0

  const fresh = (known: Failures | undefined): Failures =>
    known === undefined || now() - known.lastAt > FORGET_MS ? { count: 0, lastAt: 0 } : known

  const countFailure = (key: string) => {
    const { count } = fresh(failures.get(key))
    failures.delete(key)
    failures.set(key, { count: count + 1, lastAt: now() })
    if (failures.size > MAX_COUNTED) failures.delete(failures.keys().next().value ?? '')
  }

  const refuse = (waitMs: number): never => {
    const retryAfterSeconds = Math.max(1, Math.ceil(waitMs / 1000))
    throw new ApiError('rate_limited', `Too many attempts. Wait ${retryAfterSeconds} s and try again.`, {
      details: { retryAfterSeconds },
    })
  }

  return {
    async attempt(address, attemptLogin, isLong = false, username) {
      const key = subnetOf(address)
      const counted = username === undefined ? [key] : [key, `${key} ${username}`]
      const ownUntil = counted.map(each => waitUntil(fresh(failures.get(each)), PER_ADDRESS))
      all = fresh(all)
      const isProven = proven.has(key)
      const until = Math.max(...ownUntil, isProven || isLong ? 0 : waitUntil(all, GLOBAL))
      if (until > now()) refuse(until - now())
      // Known addresses have separate slots, so that a flood from others cannot lock them out.
      if (running >= (isProven ? 2 * MAX_CONCURRENT : MAX_CONCURRENT)) refuse(1000)
      // Counted before the check, so that concurrent attempts are not all free.
      for (const each of counted) countFailure(each)
      all = { count: all.count + 1, lastAt: now() }
      running += 1
      try {
        const right = await attemptLogin()
        if (right) {
          for (const each of counted) failures.delete(each)
          proven.delete(key)
          proven.add(key)
          if (proven.size > MAX_PROVEN) proven.delete(proven.values().next().value ?? '')
          all = { ...all, count: Math.max(0, all.count - 1) }
        }
        return right
      } finally {
        running -= 1
      }
    },
  }
}
