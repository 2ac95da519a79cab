import type { Cluster, ClusterMember, HostRole } from '../../../../mgmt/api-types.ts'
import { spareVotes } from '../../../../mgmt/src/cluster/failover/report.rules.ts'
import { runsVms } from '../../../../mgmt/src/model/members/role.rules.ts'
import type { Tone } from '../../ui/Badge.tsx'
import { plural } from '../../util/units.ts'

export const MEMBER_TONES: Record<ClusterMember['status'], { tone: Tone; label: string; busy?: boolean }> = {
  joining: { tone: 'info', label: 'Joining', busy: true },
  online: { tone: 'ok', label: 'Online' },
  unreachable: { tone: 'bad', label: 'Not responding' },
  leaving: { tone: 'info', label: 'Leaving', busy: true },
}

export const ROLE_LABELS: Record<HostRole, string> = { compute: 'Compute host', witness: 'Witness' }

export const needsWitness = ({ members }: Pick<Cluster, 'members'>): boolean =>
  members.length === 2 && members.every(runsVms)

const AND = new Intl.ListFormat('en-GB')
const OR = new Intl.ListFormat('en-GB', { type: 'disjunction' })
const namesOf = (members: readonly ClusterMember[]) => members.map(({ name }) => name)
const responds = ({ status }: ClusterMember) => status !== 'unreachable'

/** Whether the cluster is intact, and which further failures it survives. */
export function failureText({ members }: Pick<Cluster, 'members'>): string {
  if (members.length === 1) return 'Add hosts: with three, the cluster keeps quorum if any one fails.'
  const down = namesOf(members.filter(member => !responds(member)))
  const voting = members.filter(member => member.voter && responds(member))
  const spare = spareVotes(members)
  const voters = OR.format(namesOf(voting))
  if (down.length === 0) {
    if (spare > 0) return `The cluster keeps quorum if any ${spare === 1 ? 'one host fails' : `${spare} hosts fail`}.`
    const why =
      members.length < 3
        ? 'With three voting hosts, any one of them can fail.'
        : voting.length < 3
          ? 'The cluster has fewer than three voting hosts at the moment.'
          : 'Some voting hosts cannot vote at the moment.'
    return `If ${voters} fails, the cluster loses quorum and becomes read-only. ${why}`
  }
  const state = `${AND.format(down)} ${down.length === 1 ? 'is' : 'are'} not responding.`
  if (spare < 0) return `${state} The cluster has lost quorum and is read-only.`
  if (spare > 0)
    return `${state} ${spare === 1 ? 'One more host' : `${spare} more hosts`} can fail without loss of quorum.`
  const isAny = voting.length === members.length - down.length
  return `${state} The cluster loses quorum if ${isAny ? 'one more host' : voters} fails.`
}

const vms = (count: number, one: string, several: string) => `${plural(count, 'VM')} ${count === 1 ? one : several}`

/**
 * The impact if this host fails now, given that others may already have failed. Of its `running` VMs, the service
 * has found a new host for those that are `restarted`. `protection` lists the hosts and the VMs that they fence.
 */
export function failureOf(
  member: ClusterMember,
  { members }: Pick<Cluster, 'members'>,
  { running, restarted }: { running: number; restarted: number },
  protection: readonly { id: string; vms: number }[] = [],
): string {
  if (!responds(member)) return '–'
  const hasMajority =
    spareVotes(members.map(each => (each.id === member.id ? { ...each, status: 'unreachable' } : each))) >= 0
  const stopped = running - restarted
  const effects = [
    restarted > 0 && `${vms(restarted, 'restarts', 'restart')} on other hosts`,
    stopped > 0 && vms(stopped, 'stops', 'stop'),
  ].filter(effect => effect !== false)
  if (hasMajority) return effects.join(', ') || 'No impact'
  // Without quorum, each host fences itself: it pauses its protected VMs, because other hosts could restart them.
  const fenced = members.filter(
    each => each.id !== member.id && responds(each) && protection.some(({ id, vms }) => id === each.id && vms > 0),
  )
  const paused = protection.reduce((sum, host) => sum + (fenced.some(({ id }) => id === host.id) ? host.vms : 0), 0)
  const fencing = `, and ${plural(paused, 'protected VM')} on ${AND.format(namesOf(fenced))} ${paused === 1 ? 'is' : 'are'} paused`
  const quorum =
    spareVotes(members) < 0 ? [] : [`The cluster loses quorum and becomes read-only${paused > 0 ? fencing : ''}`]
  return [...effects, ...quorum].join('. ') || 'No impact'
}
