import type { Row } from './ovsdb.plan.ts'

/** Rows of OVN's northbound database that networks and routers are made of. `owner` keeps their keys apart. */

type Options = Readonly<Record<string, string>>

/** References to the rows of one table. */
const refsTo = (rows: readonly Row[], wanted: string) =>
  rows.filter(({ table }) => table === wanted).map(({ key }) => ({ ref: key }))

export const setOf = (values: readonly string[]): string => `{${[...new Set(values)].join(', ')}}`

export const switchPort = (name: string, type: string, address: string, options: Options): Row => ({
  table: 'Logical_Switch_Port',
  key: `port ${name}`,
  columns: { name, type, addresses: [address], options: { map: options } },
})

export const route = (owner: string, destination: string, nextHop: string, onLink?: string): Row => ({
  table: 'Logical_Router_Static_Route',
  key: `route ${owner} ${destination}`,
  columns: { ip_prefix: destination, nexthop: nextHop, ...(onLink && { output_port: `${onLink}-router` }) },
})

export const inboundAcl = (owner: string, priority: number, match: string, action: string): Row => ({
  table: 'ACL',
  key: `acl ${owner} ${match}`,
  columns: { direction: 'to-lport', priority, match, action },
})

/** It is evaluated after load balancing, together with the outbound rules of security groups. */
export const outboundAcl = (owner: string, priority: number, match: string, action: string): Row => ({
  table: 'ACL',
  key: `acl ${owner} ${match}`,
  columns: { direction: 'from-lport', priority, match, action, options: { map: { 'apply-after-lb': 'true' } } },
})

/** Above those of security groups. */
export const PRIORITY = { check: 20_000, closed: 20_001, open: 20_002, refused: 20_003 }

interface Link {
  readonly name: string
  readonly mac: string
  readonly cidr: string
  /** Without it, IPv6 does not enter the router here. */
  readonly cidr6?: string | undefined
  /** The settings of router advertisements. */
  readonly advertisement?: Options
  readonly routerOptions?: Options
  readonly switchOptions: Options
  /** Further matches of packets that must not enter the router here. */
  readonly refused?: readonly string[]
}

/**
 * Both ends of the link between a switch and a router. OVN 25.03.0 trusts the length field of a packet that it quotes in an
 * ICMP error, and so leaks its memory: packets that would cause such an error are dropped before the router.
 */
export const link = ({
  name,
  mac,
  cidr,
  cidr6,
  advertisement = {},
  routerOptions = {},
  switchOptions,
  refused = [],
}: Link): Row[] => [
  {
    table: 'Logical_Router_Port',
    key: `router port ${name}`,
    columns: {
      name: `${name}-router`,
      mac,
      networks: cidr6 ? [cidr, cidr6] : [cidr],
      ipv6_ra_configs: { map: advertisement },
      options: { map: routerOptions },
    },
  },
  switchPort(name, 'router', 'router', { 'router-port': `${name}-router`, ...switchOptions }),
  ...[cidr6 ? 'ip6 && ip.ttl == {0, 1}' : 'ip6', 'ip4 && ip.ttl == {0, 1}', ...refused].map(match =>
    inboundAcl(name, PRIORITY.refused, `outport == "${name}" && ${match}`, 'drop'),
  ),
]

/** A switch with the ports, ACLs and load balancers among `rows`. */
export const switchWith = (name: string, rows: readonly Row[], columns: Row['columns'] = {}): Row => ({
  table: 'Logical_Switch',
  key: `switch ${name}`,
  columns: {
    name,
    ports: refsTo(rows, 'Logical_Switch_Port'),
    acls: refsTo(rows, 'ACL'),
    qos_rules: refsTo(rows, 'QoS'),
    load_balancer: refsTo(rows, 'Load_Balancer'),
    ...columns,
  },
})

/** A router with the ports, routes, policies, NAT rules and load balancers among `rows`. */
export const routerWith = (name: string, rows: readonly Row[], options: Options = {}): Row => ({
  table: 'Logical_Router',
  key: `router ${name}`,
  columns: {
    name,
    ports: refsTo(rows, 'Logical_Router_Port'),
    static_routes: refsTo(rows, 'Logical_Router_Static_Route'),
    policies: refsTo(rows, 'Logical_Router_Policy'),
    nat: refsTo(rows, 'NAT'),
    load_balancer: refsTo(rows, 'Load_Balancer'),
    options: { map: { always_learn_from_arp_request: 'false', mac_binding_age_threshold: '300', ...options } },
  },
})
