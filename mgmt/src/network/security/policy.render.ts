import { type IpVersion, versionOf } from '../../core/lib/ip.ts'
import type { Row } from '../overlay/ovsdb.plan.ts'
import { aclName } from './acl.rules.ts'
import type { Policy, PolicyGroup, Segment } from './policy.rules.ts'
import { rangesOf } from './ports.rules.ts'
import { denies, rankOf } from './precedence.rules.ts'
import { isBasicProtocol, protocolNumber } from './protocols.rules.ts'
import type { SecurityRule, TrafficDirection } from './security-group.schema.ts'

/** Security groups as rows of OVN's northbound database. Matches consist of ids, addresses and numbers that were validated. */

export const POLICY_TABLES = ['Port_Group', 'ACL', 'Address_Set', 'Meter', 'Meter_Band'] as const

const PRIORITY = {
  essential: 10_000,
  lowestRule: 1000,
  groupManagement: 130,
  ownMulticast: 120,
  multicast: 110,
  otherIp: 100,
  other: 90,
  undecided: 50,
}
const SIDES = {
  inbound: { direction: 'to-lport', port: 'outport', peer: 'src' },
  outbound: { direction: 'from-lport', port: 'inport', peer: 'dst' },
} as const
/** OVN itself always allows IPv6 neighbour discovery. */
const ARP_AND_RARP = 'eth.type == {0x806, 0x8035}'
const DHCP = {
  inbound: '(ip4 && udp.src == 67 && udp.dst == 68) || (ip6 && udp.src == 547 && udp.dst == 546)',
  outbound: '(ip4 && udp.src == 68 && udp.dst == 67) || (ip6 && udp.src == 546 && udp.dst == 547)',
}
const VERSIONS = [4, 6] as const

/** For each ACL, so that a flood neither fills the journal nor hides other rules. */
const METER: Row[] = [
  { table: 'Meter', key: 'meter', columns: { name: 'log', unit: 'pktps', fair: [true], bands: [{ ref: 'band' }] } },
  { table: 'Meter_Band', key: 'band', columns: { action: 'drop', rate: 5, burst_size: 20 } },
]

const portGroupOf = (groupId: string, isOnlyAllowing = false) =>
  `sg_${groupId.replaceAll('-', '')}${isOnlyAllowing ? '_allow' : ''}`
/** Not the set that OVN derives from a port group, which lacks the members on other hosts. */
const addressSetOf = (groupId: string, version: IpVersion) => `${portGroupOf(groupId)}_v${version}`
const anyOf = (matches: readonly string[]) => `(${matches.map(match => `(${match})`).join(' || ')})`

function peerMatch({ peer, direction }: Pick<SecurityRule, 'peer' | 'direction'>, groupId: string): string {
  const field = (version: IpVersion) => `ip${version}.${SIDES[direction].peer}`
  if (peer.type === 'any') return 'ip'
  if (peer.type === 'addresses')
    return anyOf(
      peer.cidrs.map(cidr => (cidr.endsWith('/0') ? `ip${versionOf(cidr)}` : `${field(versionOf(cidr))} == ${cidr}`)),
    )
  const id = peer.type === 'group' ? peer.securityGroupId : groupId
  return anyOf(VERSIONS.map(version => `${field(version)} == $${addressSetOf(id, version)}`))
}

function serviceMatch({ protocol, ports }: SecurityRule): string[] {
  if (protocol === 'any') return []
  if (!isBasicProtocol(protocol)) return [`ip.proto == ${protocolNumber(protocol)}`]
  if (ports === null) return [protocol]
  const field = `${protocol}.dst`
  return [
    anyOf(rangesOf(ports).map(([from, to]) => (from === to ? `${field} == ${from}` : `${from} <= ${field} <= ${to}`))),
  ]
}

/**
 * The key of an ACL is what it matches, not the id of its rule. ovn-northd keeps a flow whose ACL is replaced by an equal
 * one, together with its reference to the former ACL, by which `hits` finds it.
 */
function aclRows({ id, mode, rules, mandatory }: PolicyGroup, side: TrafficDirection, isOnlyAllowing: boolean): Row[] {
  const { direction, port } = SIDES[side]
  const acl = (priority: number, matches: readonly string[], action: string, name?: string, log = false): Row => {
    const match = [`${port} == @${portGroupOf(id, isOnlyAllowing)}`, ...matches].join(' && ')
    const logging = { log, meter: log ? ['log'] : [], severity: log ? ['info'] : [] }
    // So that outbound rules see the backend of a load balancer, whose groups they can name.
    const options = { map: side === 'outbound' ? { 'apply-after-lb': 'true' } : {} }
    const columns = { direction, priority, match, action, options, name: name === undefined ? [] : [name], ...logging }
    return { table: 'ACL', key: `acl ${priority} ${match}`, columns }
  }
  const otherwise = mode === 'enforce' ? 'drop' : 'allow-related'
  const ofRules = rules
    .filter(rule => rule.direction === side && !(isOnlyAllowing && denies(rule)))
    .map(rule => {
      const log = rule.log || (denies(rule) && mode === 'log')
      const priority = PRIORITY.lowestRule + 2 * rankOf(rule, { mandatory }) + Number(log)
      const action = denies(rule) ? otherwise : 'allow-related'
      return acl(priority, [peerMatch(rule, id), ...serviceMatch(rule)], action, aclName(id, rule), log)
    })
  const distinct = ofRules.filter(row => row === ofRules.find(({ key }) => key === row.key))
  if (isOnlyAllowing) return distinct
  const explicit = [acl(PRIORITY.essential, [anyOf([ARP_AND_RARP, DHCP[side]])], 'allow-stateless'), ...distinct]
  // For VMs in no other group. Unless their connections are tracked, a rule that denies would drop replies too.
  if (mandatory) return [...explicit, acl(PRIORITY.undecided, ['ip'], 'allow-related')]
  const fromMember = side === 'outbound' ? 'ip' : peerMatch({ peer: { type: 'self' }, direction: side }, id)
  return [
    ...explicit,
    // The chatter of a physical network would fill the log. What members send, and protocols such as VRRP, are logged.
    acl(PRIORITY.groupManagement, ['eth.mcast', '(igmp || icmp6)'], otherwise),
    acl(PRIORITY.ownMulticast, ['eth.mcast', fromMember], otherwise, aclName(id, side), true),
    acl(PRIORITY.multicast, ['eth.mcast', 'udp'], otherwise),
    acl(PRIORITY.otherIp, ['ip'], otherwise, aclName(id, side), true),
    acl(PRIORITY.other, [], otherwise),
  ]
}

function groupRows(group: PolicyGroup, ports: readonly string[], isOnlyAllowing: boolean): Row[] {
  if (ports.length === 0) return []
  const acls = [...aclRows(group, 'inbound', isOnlyAllowing), ...aclRows(group, 'outbound', isOnlyAllowing)]
  const columns = {
    name: portGroupOf(group.id, isOnlyAllowing),
    ports: ports.map(ref => ({ ref })),
    acls: acls.map(({ key }) => ({ ref: key })),
  }
  return [{ table: 'Port_Group', key: `group ${group.id}${isOnlyAllowing ? ' allow' : ''}`, columns }, ...acls]
}

const addressSetRows = ({ id, addresses }: PolicyGroup): Row[] =>
  VERSIONS.map(version => ({
    table: 'Address_Set',
    key: `addresses ${id} ${version}`,
    columns: { name: addressSetOf(id, version), addresses: addresses.filter(each => versionOf(each) === version) },
  }))

/**
 * The guest may run on its other host. So its packets also go to the physical network, and OVN must not announce its MAC
 * address there, which would draw its traffic to this host.
 */
const WHILE_MIGRATING = { pkt_clone_type: 'mc_unknown', disable_garp_rarp: 'true' }

/** Everything but this host's filtered adapters is behind the `localnet` port, which OVN patches to the bridge. */
function segmentRows({ id, bridge, vlan, ports }: Segment): Row[] {
  const port = (name: string, columns: Row['columns']): Row => ({
    table: 'Logical_Switch_Port',
    key: `port ${name}`,
    columns: { name, ...columns },
  })
  const rows = [
    port(id, {
      type: 'localnet',
      addresses: ['unknown'],
      options: { map: { network_name: bridge } },
      tag_request: vlan === null ? [] : [vlan],
      // ovn-northd copies a requested tag, but never removes one.
      tag: vlan === null ? [] : [vlan],
    }),
    // With the columns of an overlay network's port, which the adapter may have been before.
    ...ports.map(({ id: name, mac, addresses = [], targetHostId }) =>
      port(name, {
        type: '',
        addresses: [mac],
        port_security: [[mac, ...addresses].join(' ')],
        dhcpv4_options: [],
        options: { map: targetHostId === undefined ? {} : WHILE_MIGRATING },
      }),
    ),
  ]
  const columns = { name: id, ports: rows.map(({ key }) => ({ ref: key })) }
  return [{ table: 'Logical_Switch', key: `switch ${id}`, columns }, ...rows]
}

/** `overlays` are the rows of the overlay networks. A port and its groups appear in one transaction, so it is never open. */
export function renderPolicy({ groups, segments }: Policy, overlays: readonly Row[]): Row[] {
  const switches = segments.flatMap(segmentRows)
  const keys = new Set([...overlays, ...switches].map(({ key }) => key))
  const portsOf = (ids: readonly string[] = []) => ids.map(id => `port ${id}`).filter(key => keys.has(key))
  const rules = groups.flatMap(group => [
    ...groupRows(group, portsOf(group.portIds), false),
    ...groupRows(group, portsOf(group.allowedPortIds), true),
  ])
  return [...switches, ...METER, ...groups.flatMap(addressSetRows), ...rules]
}
