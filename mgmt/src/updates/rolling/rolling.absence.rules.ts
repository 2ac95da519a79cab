import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import { failPlan, turnOf, withoutLost } from './rolling.rules.ts'
import type { Plan } from './rolling.schema.ts'

/** An update has three boot attempts of ten minutes each, and servers take minutes to start. */
export const AWAY_MS = 60 * 60_000

/**
 * What the other hosts do about the one whose turn it is: they pass over one that has left the cluster, and end the plan
 * when it does not return. Undefined when nothing is to be changed.
 */
export function judgeAbsence(
  plan: Plan,
  members: readonly Pick<ClusterMember, 'id' | 'status' | 'since'>[],
  { hostId, now, awayMs = AWAY_MS }: { hostId: string; now: number; awayMs?: number },
): Plan | undefined {
  const turn = turnOf(plan)
  // Right after a start, a host may not know the others yet.
  if (turn === undefined || turn.id === hostId || !members.some(({ id }) => id === hostId)) return undefined
  const member = members.find(({ id }) => id === turn.id)
  if (member === undefined) return withoutLost(plan, id => members.some(member => member.id === id))
  if (member.status !== 'unreachable' || member.since === null) return undefined
  const minutes = Math.round((now - Date.parse(member.since)) / 60_000)
  if (now - Date.parse(member.since) < awayMs) return undefined
  const advice = 'Check its console. When it is online again, continue.'
  return failPlan(plan, turn.id, `It has not responded for ${minutes} minutes. ${advice}`)
}
