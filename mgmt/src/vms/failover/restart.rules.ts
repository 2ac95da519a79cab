import type { Restarts } from '../../cluster/failover/vm-failover.kind.ts'

export const RESTARTS_PER_HOST = 3
/** A VM that fails on a second host as well is at fault itself. */
const HOSTS = 2
const WINDOW_MS = 60 * 60_000

type Attempts = Restarts['attempts']

/** The attempts that still count. `now` is in Unix milliseconds. */
export const recent = (attempts: Attempts, now: number): Attempts =>
  attempts.filter(({ at }) => now - Date.parse(at) < WINDOW_MS)

export const countOn = (attempts: Attempts, hostId: string): number =>
  attempts.filter(each => each.hostId === hostId).length

/** What to do with a protected VM that is down on this host, after these recent attempts. */
export function nextStep(attempts: Attempts, hostId: string): 'restart' | 'relocate' | 'abandon' {
  if (countOn(attempts, hostId) < RESTARTS_PER_HOST) return 'restart'
  return new Set(attempts.map(each => each.hostId)).size < HOSTS ? 'relocate' : 'abandon'
}
