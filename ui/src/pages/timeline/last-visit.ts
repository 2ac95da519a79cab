import { visitedSite } from '../../util/visited-site.ts'

/** A shorter absence is part of the same visit. */
const ABSENCE_MS = 30 * 60_000
const DAY_MS = 86_400_000

/** In milliseconds. `previous` is the end of the visit before, or a day ago at the first one. */
export type Visit = { previous: number; seen: number; isFirst: boolean }

export function visitAt(now: number, stored: Visit | undefined): Visit {
  if (stored === undefined || !(stored.seen <= now)) return { previous: now - DAY_MS, seen: now, isFirst: true }
  return now - stored.seen > ABSENCE_MS
    ? { previous: stored.seen, seen: now, isFirst: false }
    : { ...stored, seen: now }
}

/** Notes that the user is here. Each browser remembers its own visits. */
export function noteVisit(user: string): Visit {
  const key = `lqx.visit.${user}${visitedSite ? `@${visitedSite}` : ''}`
  const [previous = 0, seen = 0, first] = localStorage.getItem(key)?.split(' ').map(Number) ?? []
  const visit = visitAt(Date.now(), previous > 0 ? { previous, seen, isFirst: first === 1 } : undefined)
  localStorage.setItem(key, `${visit.previous} ${visit.seen} ${Number(visit.isFirst)}`)
  return visit
}
