import { isDeepStrictEqual } from 'node:util'

/** How often a voter checks an idle cluster. */
const IDLE_MS = 10_000

/**
 * Decides when a round can be skipped: when `enough` rounds had nothing to do, and nothing known to this host has
 * changed since. Each round sends several requests to etcd, which would cause most of an idle voter's load.
 */
export function idleRounds() {
  let known: unknown
  let quiet = 0
  let until = 0
  return {
    canSkip: (now: unknown): boolean => performance.now() < until && isDeepStrictEqual(now, known),
    record(now: unknown, { isQuiet, enough }: { isQuiet: boolean; enough: number }): void {
      quiet = isQuiet ? (isDeepStrictEqual(now, known) ? quiet : 0) + 1 : 0
      known = now
      until = quiet >= enough ? performance.now() + IDLE_MS : 0
    },
  }
}
