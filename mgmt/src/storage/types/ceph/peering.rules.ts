/** Which OSDs have to begin peering again (ADR 184). Pure. */
import { hasState } from './ceph.lost.rules.ts'

interface Group {
  id: string
  state: string
  /** The primary first. */
  osds: readonly number[]
}

/** Peering takes seconds, also on a busy host. */
const STUCK_MS = 90_000

/** By placement group: its primary OSD, and since when each check has found it peering. */
export type Peering = ReadonlyMap<string, { primary: number; since: number }>

/** The groups that are peering on the `own` OSDs. A stale group only repeats the last report of an OSD that is down. */
export function peeringOn(own: readonly number[], groups: readonly Group[], before: Peering, now: number): Peering {
  const found = groups.flatMap(({ id, state, osds: [primary = -1] }) => {
    if (!own.includes(primary) || !hasState(state, 'peering', 'activating') || hasState(state, 'stale')) return []
    const known = before.get(id)
    return [[id, known?.primary === primary ? known : { primary, since: now }] as const]
  })
  return new Map(found)
}

export const stuckOsds = (peering: Peering, now: number): number[] => [
  ...new Set(peering.values().flatMap(({ primary, since }) => (now - since >= STUCK_MS ? [primary] : []))),
]
