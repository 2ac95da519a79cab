import { ShareError } from './share.rules.ts'

/** A page that opens one stream too many is no reason for an alert. */
const MIN_REFUSALS = 10
/** Refusals are forgotten after this time without another one. */
const QUIET_MS = 600_000

export interface ReachedLimit {
  limit: string
  /** Sorted. */
  users: string[]
}

export type Refusals = ReturnType<typeof createRefusals>

/** Who keeps reaching a shared limit of this host. */
export function createRefusals(now = () => performance.now()) {
  const counts = new Map<string, { limit: string; user: string; count: number; at: number }>()
  return {
    /** Ignores other errors. */
    note(error: unknown, user: string): void {
      if (!(error instanceof ShareError)) return
      const key = `${error.limit}\n${user}`
      counts.set(key, { limit: error.limit, user, count: (counts.get(key)?.count ?? 0) + 1, at: now() })
    },
    reached(): ReachedLimit[] {
      for (const [key, { at }] of counts) if (now() - at > QUIET_MS) counts.delete(key)
      const frequent = [...counts.values()].filter(({ count }) => count >= MIN_REFUSALS)
      return [...Map.groupBy(frequent, ({ limit }) => limit)].map(([limit, own]) => ({
        limit,
        users: own.map(({ user }) => user).sort(),
      }))
    },
  }
}
