import type { Reservation } from '../../../cluster/placement/reservation.kind.ts'
import type { MigrationSettings } from './settings.schema.ts'

export type Limit = 'maxOutgoing' | 'maxIncoming'
type Migration = Pick<Reservation, 'hostId' | 'targetId' | 'position' | 'isQueued'>

/**
 * The queued migrations that have to wait, each with the limit that it would exceed; the others may begin. Free slots go
 * to the earliest ones that can use them, so a busy host does not hold up migrations between other hosts.
 */
export function blocked<M extends Migration>(all: readonly M[], limits: Pick<MigrationSettings, Limit>): Map<M, Limit> {
  const [outgoing, incoming] = [new Map<string, number>(), new Map<string, number>()]
  const waiting = new Map<M, Limit>()
  for (const each of all.toSorted((a, b) => Number(a.isQueued) - Number(b.isQueued) || a.position - b.position)) {
    const [from, to] = [outgoing.get(each.hostId) ?? 0, incoming.get(each.targetId) ?? 0]
    if (each.isQueued && from >= limits.maxOutgoing) waiting.set(each, 'maxOutgoing')
    else if (each.isQueued && to >= limits.maxIncoming) waiting.set(each, 'maxIncoming')
    else {
      outgoing.set(each.hostId, from + 1)
      incoming.set(each.targetId, to + 1)
    }
  }
  return waiting
}
