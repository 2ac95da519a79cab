import type { ClusterMember } from '../../cluster/cluster.schema.ts'
import { QUORUM_ADVICE, zonesNeededForQuorum } from '../../cluster/zones/zone.rules.ts'
import type { Problem } from './problems.rules.ts'

/** Problems of a cluster with zones. Pure. */

/** The longest round trips in milliseconds, by the role of the other host. */
const DELAY_LIMITS = { compute: 5, witness: 100 }

const about = ({ id, name }: Pick<ClusterMember, 'id' | 'name'>) =>
  ({ kind: 'service', severity: 'warning', resource: { kind: 'hosts', id, name }, page: '/cluster' }) as const

export function zoneQuorumProblems(members: readonly ClusterMember[]): Problem[] {
  return zonesNeededForQuorum(members).flatMap(({ name, votes }) => {
    const host = members.find(({ zone }) => zone === name)
    if (host === undefined) return []
    return {
      ...about(host),
      subject: `zone ${name} quorum`,
      title: `The cluster would not survive the loss of the zone ${name}`,
      message: `Without its ${votes === 1 ? 'vote' : `${votes} votes`}, the other hosts have no quorum, so no VM would fail over. ${QUORUM_ADVICE}`,
      // Longer than votes take to follow a change of zones.
      raiseAfter: 60,
    }
  })
}

export function delayProblems(own: ClusterMember, other: ClusterMember, roundTripMs: number | undefined): Problem[] {
  const limit = DELAY_LIMITS[other.role]
  if (roundTripMs === undefined || roundTripMs <= limit) return []
  const [whom, effect] =
    other.role === 'witness'
      ? [`the witness ${other.name}`, 'While a zone is down, each change to the cluster waits for it.']
      : [`the zone ${other.zone}`, 'Each write to mirrored storage waits for it.']
  return [
    {
      ...about(own),
      subject: `zone ${own.zone} delay ${whom}`,
      title: `High latency between the zone ${own.zone} and ${whom}`,
      message: `A round trip from ${own.name} to ${other.name} takes more than ${limit} ms. ${effect} Check the load and the route of the link.`,
      raiseAfter: 90,
    },
  ]
}
