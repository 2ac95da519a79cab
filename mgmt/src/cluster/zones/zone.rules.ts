/** A zone is the hosts that fail together, and exists as long as a host has its name. Pure. */
import type { ClusterMember } from '../cluster.schema.ts'
import type { Zone } from './zone.schema.ts'

export interface InZone {
  readonly zone?: string | undefined
}

/** The zones of these hosts, sorted by name. */
export const zonesOf = (hosts: readonly InZone[]): string[] =>
  [...new Set(hosts.flatMap(({ zone }) => zone ?? []))].sort()

/** Case is ignored, as in other names. */
export const isSameZone = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase()

/** The zone that a user means. */
export const findZone = (name: string, hosts: readonly InZone[]): string | undefined =>
  zonesOf(hosts).find(zone => isSameZone(zone, name))

type Voting = Pick<ClusterMember, 'name' | 'zone' | 'voter' | 'silentVoter'>

export function describeZones(members: readonly Voting[]): Zone[] {
  const votesOf = (hosts: readonly Voting[]) => hosts.filter(({ voter, silentVoter }) => voter || silentVoter).length
  return zonesOf(members).map(name => {
    const hosts = members.filter(({ zone }) => zone === name)
    const votes = votesOf(hosts)
    return { name, hosts: hosts.map(host => host.name).sort(), votes, neededForQuorum: 2 * votes >= votesOf(members) }
  })
}

/** The zones whose loss would end quorum. A single zone is only a label: nothing is expected to survive it. */
export function zonesNeededForQuorum(members: readonly Voting[]): Zone[] {
  const zones = describeZones(members)
  return zones.length > 1 ? zones.filter(({ neededForQuorum }) => neededForQuorum) : []
}

export const QUORUM_ADVICE = 'Add a witness in a third location, and make sure that it is in no zone with other hosts.'

/** The hosts to which one measures the delay. The first host of each zone does, so that each link is measured once. */
export function delayTargets<M extends Pick<ClusterMember, 'id' | 'zone' | 'role' | 'status'>>(
  hostId: string,
  members: readonly M[],
): M[] {
  const online = members.filter(({ status }) => status === 'online').sort((a, b) => a.id.localeCompare(b.id))
  const { compute = [], witness = [] } = Object.groupBy(online, ({ role }) => role)
  const firsts = zonesOf(compute).flatMap(name => compute.find(({ zone }) => zone === name) ?? [])
  const position = firsts.findIndex(({ id }) => id === hostId)
  return position < 0 ? [] : [...firsts.slice(position + 1), ...witness]
}
