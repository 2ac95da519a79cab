import { isWorse } from '../../model/alerts/alert.rules.ts'
import { TIMING } from './conditions.rules.ts'
import type { Problem } from './problems.rules.ts'
import type { StoredAlert } from './stored-alert.schema.ts'

/** A current problem with the id of its alert. */
export interface Seen {
  id: string
  /** The host that reports it; null when one host reports it for the whole cluster. */
  hostId: string | null
  problem: Problem
}

export interface Situation {
  stored: readonly StoredAlert[]
  seen: readonly Seen[]
  /** Whether this host has checked for this kind of problem, so that one it did not find is resolved. */
  isObserved(alert: Pick<StoredAlert, 'kind' | 'hostId'>): boolean
  /** When each problem that is not an alert yet was first seen, by alert id. */
  since: ReadonlyMap<string, number>
  /** Unix milliseconds. */
  now: number
  /** The time by which old alerts are deleted, if `now` may be wrong. */
  trustedNow?: number
  /** Tests shorten all times. */
  scale: number
}

const KEEP_MS = 30 * 86_400_000
const MAX_EARLIER = 50
/** Messages contain figures that change constantly. */
const TEXT_MS = 600_000

const ms = (time: string) => Date.parse(time)
const iso = (time: number) => new Date(time).toISOString()

const textOf = ({ severity, title, message, resource, page }: Omit<Problem, 'kind' | 'subject'>) => ({
  severity,
  title,
  message,
  resource,
  page,
})

/** The acknowledgement was for a lower severity, and would hide the escalation. */
const continued = (known: StoredAlert, { problem, hostId }: Seen, now: number): StoredAlert => ({
  ...known,
  ...textOf(problem),
  hostId,
  changedAt: iso(now),
  acknowledged: isWorse(problem, known) ? null : known.acknowledged,
})

/** How the stored alerts have to change. A problem that returns is a new occurrence, however soon. Pure. */
export function planAlerts({ stored, seen, isObserved, since, now, trustedNow = now, scale }: Situation): {
  puts: StoredAlert[]
  removals: string[]
  since: Map<string, number>
} {
  const puts: StoredAlert[] = []
  const waiting = new Map<string, number>()
  const byId = new Map(stored.map(alert => [alert.id, alert]))
  for (const each of seen) {
    const { id, hostId, problem } = each
    const known = byId.get(id)
    const { raiseAfter, isEvent } = TIMING[problem.kind]
    const text = textOf(problem)
    if (known !== undefined && known.endedAt === null) {
      const hasChanged = known.severity !== problem.severity || known.hostId !== hostId
      const isNew = JSON.stringify(textOf(known)) !== JSON.stringify(text) && now - ms(known.changedAt) > TEXT_MS
      if (hasChanged || isNew) puts.push(continued(known, each, now))
      continue
    }
    // An alert for a one-time event is not raised again.
    if (known !== undefined && isEvent) continue
    if (problem.isInDoubt) continue
    const from = since.get(id) ?? now
    if (now - from < (problem.raiseAfter ?? raiseAfter) * 1000 * scale) {
      waiting.set(id, from)
      continue
    }
    // Clocks of hosts differ, and an occurrence must not begin before the previous one has ended.
    const began = Math.max(Math.min(problem.since ? ms(problem.since) : from, now), ms(known?.endedAt ?? iso(-1)) + 1)
    const before = known?.endedAt ? [{ raisedAt: known.raisedAt, endedAt: known.endedAt }] : []
    const earlier = [...(known?.earlier ?? []), ...before].filter(({ endedAt }) => trustedNow - ms(endedAt) < KEEP_MS)
    puts.push({
      format: 1,
      id,
      hostId,
      kind: problem.kind,
      ...text,
      raisedAt: iso(began),
      endedAt: null,
      changedAt: iso(now),
      acknowledged: null,
      earlier: earlier.slice(-MAX_EARLIER),
    })
  }
  const present = new Set(seen.map(({ id }) => id))
  for (const alert of stored) {
    if (present.has(alert.id) || !isObserved(alert)) continue
    if (alert.endedAt === null)
      puts.push({ ...alert, endedAt: iso(Math.max(now, ms(alert.raisedAt) + 1)), changedAt: iso(now) })
  }
  const removals = stored
    .filter(({ endedAt }) => endedAt !== null && trustedNow - ms(endedAt) > KEEP_MS)
    .map(({ id }) => id)
  return { puts, removals, since: waiting }
}
