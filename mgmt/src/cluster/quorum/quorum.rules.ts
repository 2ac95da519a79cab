import type { ClusterMember } from '../cluster.schema.ts'

/** What an administrator is told while there is no quorum: in the banner, the alert and the preview. Pure. */

type Seen = Pick<ClusterMember, 'id' | 'name' | 'status' | 'voter' | 'silentVoter'>
interface View {
  readonly hostId: string
  readonly members: readonly Seen[]
}

const isMissing = ({ status }: Seen) => status === 'unreachable'
const hasVote = ({ voter, silentVoter }: Seen) => voter || silentVoter === true
const quorumOf = (members: readonly Seen[]) => Math.floor(members.filter(hasVote).length / 2) + 1

function namesOf(members: readonly Seen[], conjunction = 'and'): string {
  const names = members.map(({ name }) => name).sort()
  return [names.slice(0, -1).join(', '), ...names.slice(-1)].filter(Boolean).join(` ${conjunction} `)
}

function describeContact({ hostId, members }: View): string {
  const others = members.filter(({ id }) => id !== hostId)
  const [reached, missing] = [others.filter(each => !isMissing(each)), others.filter(isMissing)]
  if (reached.length === 0) return `This host cannot reach ${namesOf(missing, 'or')}.`
  return `This host reaches ${namesOf(reached)}, but not ${namesOf(missing, 'or')}.`
}

/** What this host sees, what still runs, and the next safe step. */
export function adviceWithoutQuorum(view: View & { readonly readOnlyReason: string | null }): string {
  const voters = view.members.filter(hasVote)
  const missing = voters.filter(isMissing)
  const needed = quorumOf(voters) - (voters.length - missing.length)
  if (needed <= 0 || missing.length === 0)
    return `${view.readOnlyReason} If this lasts, check the network between the hosts, and their system disks.`
  const some = needed === 1 ? namesOf(missing, 'or') : `${needed} of ${namesOf(missing)}`
  return [
    describeContact(view),
    'VMs on this host keep running, except that high availability pauses those that it protects.',
    `To restore quorum without any loss, boot or reconnect ${needed === missing.length ? namesOf(missing) : some}.`,
    'If that is impossible, force quorum.',
  ].join(' ')
}

export function forceWarnings({ members }: View): string[] {
  const missing = members.filter(isMissing)
  if (missing.length === 0) return []
  const names = namesOf(missing)
  const hasOwnQuorum = missing.filter(hasVote).length >= quorumOf(members)
  return [
    `Make sure that ${names} ${missing.length === 1 ? 'is' : 'are'} powered off. If only the network has failed, VMs can run twice and corrupt their disks.`,
    ...(hasOwnQuorum
      ? [
          `${names} may have continued without this host. Changes made there to users, API tokens, networks and cluster settings are lost. Changes to VMs are merged when their hosts return.`,
        ]
      : []),
  ]
}

/** The address in `192.0.2.7`, `192.0.2.7/24`, `192.0.2.7:443`, or the URL on the console of a host. */
export function ipv4In(text: string): string | undefined {
  const octets = /^(?:https?:\/\/)?(\d{1,3}(?:\.\d{1,3}){3})(?::\d+)?(?:\/.*)?$/i
    .exec(text.trim())?.[1]
    ?.split('.')
    .map(Number)
  return octets?.every(octet => octet < 256) ? octets.join('.') : undefined
}
