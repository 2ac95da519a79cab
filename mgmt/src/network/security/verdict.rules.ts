import { isInCidr } from '../../core/lib/ip.ts'
import type { NetworkAdapter } from './adapter.schema.ts'
import { decidingOf, type Group } from './membership.rules.ts'
import { rangesOf } from './ports.rules.ts'
import { denies, rankOf } from './precedence.rules.ts'
import type { SecurityRule, TrafficDirection } from './security-group.schema.ts'
import type { NetworkTraceStep } from './trace.schema.ts'
import { describePeer, describeService } from './wording.rules.ts'

/** What the security groups of one network adapter decide about a new connection. Pure. */

export interface Packet {
  /** As rules store it. */
  readonly protocol: string
  readonly port?: number | undefined
}

/** The other end, as the filter sees it. */
export interface Peer {
  /** Undefined when it is not known. */
  readonly address: string | undefined
  /** The groups that have a member with this address. */
  readonly groupIds: readonly string[]
  /** Why rules that name its groups do not match it. */
  readonly hint?: string | undefined
}

const matchesService = ({ protocol, ports }: SecurityRule, { protocol: wanted, port = 0 }: Packet) =>
  protocol === 'any' ||
  (protocol === wanted && (ports === null || rangesOf(ports).some(([from, to]) => from <= port && port <= to)))

/** Undefined when that depends on an unknown address. */
function matchesPeer({ peer }: SecurityRule, groupId: string, { address, groupIds }: Peer): boolean | undefined {
  if (peer.type === 'any') return true
  if (peer.type !== 'addresses') return groupIds.includes(peer.type === 'self' ? groupId : peer.securityGroupId)
  return address === undefined ? undefined : peer.cidrs.some(cidr => isInCidr(address, cidr))
}

const BY_STATUS: Partial<Record<NetworkAdapter['status'], [NetworkTraceStep['verdict'], string]>> = {
  open: ['passes', 'It is in no security group, so nothing is filtered.'],
  pending: ['passes', 'Its security groups are not enforced yet, so nothing is filtered.'],
  unsupported: ['passes', 'Security groups do not filter trunks.'],
  blocked: ['blocked', 'Its host has not loaded the rules, and drops all traffic until then.'],
  outdated: ['unknown', 'Its host cannot apply changes, so earlier rules may still be in effect.'],
}

const ONLY_LOGGED = 'It passes and is logged, because nothing is enforced.'

export function filterStep(
  adapter: NetworkAdapter,
  direction: TrafficDirection,
  { packet, peer, groups }: { packet: Packet; peer: Peer; groups: readonly Group[] },
): NetworkTraceStep {
  const title = `${direction === 'inbound' ? 'Inbound' : 'Outbound'} rules of ${adapter.vmName}`
  const step = (verdict: NetworkTraceStep['verdict'], text: string, group?: Group, rule?: SecurityRule) => ({
    title,
    verdict,
    text,
    securityGroupId: group?.id ?? null,
    ruleId: rule?.id ?? null,
  })
  const known = BY_STATUS[adapter.status]
  if (known !== undefined) return step(...known)

  const own = groups.filter(({ id }) => adapter.securityGroupIds.includes(id))
  const deciding = decidingOf(own)
  const candidates = own.flatMap(group =>
    group.config.rules
      .filter(rule => deciding.includes(group) || !denies(rule))
      .filter(rule => rule.direction === direction && matchesService(rule, packet))
      .map(rule => ({ group, rule, matches: matchesPeer(rule, group.id, peer) })),
  )
  candidates.sort((a, b) => rankOf(b.rule, b.group.config) - rankOf(a.rule, a.group.config))
  const way = direction === 'inbound' ? 'from' : 'to'
  const describe = ({ group, rule }: (typeof candidates)[number]) =>
    `"${describeService(rule)} ${way} ${describePeer(rule.peer, id => groups.find(each => each.id === id)?.name)}" of ${group.config.mandatory ? 'the mandatory group ' : ''}${group.name}`
  const blocks = ({ group, rule }: (typeof candidates)[number]) => denies(rule) && group.config.mode === 'enforce'

  const ordinary = deciding.filter(({ config }) => !config.mandatory)
  const [first] = ordinary
  const decisive = candidates.find(({ matches }) => matches)
  const isBlocked = decisive ? blocks(decisive) : first?.config.mode === 'enforce'
  const doubtful = candidates
    .slice(0, decisive && candidates.indexOf(decisive))
    .find(each => each.matches === undefined && blocks(each) !== isBlocked)
  if (doubtful)
    return step(
      'unknown',
      `The rule ${describe(doubtful)} decides, but the address of the other end is unknown.`,
      doubtful.group,
    )
  if (decisive) {
    const { group, rule } = decisive
    const text = `${denies(rule) ? 'Denied' : 'Allowed'} by the rule ${describe(decisive)}.`
    if (isBlocked) return step('blocked', text, group, rule)
    return step('passes', denies(rule) ? `${text} ${ONLY_LOGGED}` : text, group, rule)
  }
  if (first === undefined) return step('passes', 'No mandatory rule matches, and it is in no other security group.')

  const service = describeService({ protocol: packet.protocol, ports: packet.port?.toString() ?? null })
  const names = new Intl.ListFormat('en-GB', { type: 'disjunction' }).format(ordinary.map(({ name }) => name))
  const none = `No rule of ${names} allows ${service} ${way} ${peer.address ?? 'the other end'}.`
  if (!isBlocked) return step('passes', `${none} ${ONLY_LOGGED}`, first)
  const namesGroup = candidates.some(({ rule }) => !denies(rule) && rule.peer.type !== 'addresses')
  return step('blocked', namesGroup && peer.hint ? `${none} ${peer.hint}` : none, first)
}
