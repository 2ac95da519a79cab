import { gatewayOf, type NatConfig, natOf, STORAGE_PORTS, servesDns } from './nat.rules.ts'
import type { NetworkSpec } from './network.driver.ts'

/** Name of the table with the rules of the networks. */
export const TABLE = 'limiquantix'

interface Nat {
  bridge: string
  config: NatConfig
}

const services = ({ bridge, config }: Nat): string[] => {
  const dns = `iifname "${bridge}" ip daddr ${gatewayOf(config)} meta l4proto { tcp, udp } th dport 53 accept`
  return [
    ...(config.dhcp === null ? [] : [`iifname "${bridge}" udp dport 67 goto dhcp`]),
    ...(servesDns(config) ? [dns] : []),
  ]
}

/** Offsets in bits: of the sender in an Ethernet frame, and of the client's address in a datagram of DHCP. */
const [SENDER_BIT, CLIENT_BIT] = [48, 288]

/**
 * A guest only speaks for its own MAC address. Otherwise it could release the lease of another, and then own its address.
 * nftables cannot compare two fields, but it can look up pairs of their digits.
 */
const DHCP_RULES = [
  ...Array.from({ length: 12 }, (_, digit) => {
    const pair = `@ll,${SENDER_BIT + 4 * digit},4 . @th,${CLIENT_BIT + 4 * digit},4`
    return `${pair} != { ${Array.from({ length: 16 }, (_, value) => `${value} . ${value}`).join(', ')} } drop`
  }),
  'accept',
]

const input = (nat: Nat): string[] => [
  ...services(nat),
  `iifname "${nat.bridge}" ct state established,related accept`,
  `iifname "${nat.bridge}" ip daddr ${gatewayOf(nat.config)} icmp type echo-request accept`,
  // Drops everything else from guests to the host, above all to its management.
  `iifname "${nat.bridge}" drop`,
]

const SMALLER_SEGMENTS = 'tcp flags & (syn | rst) == syn tcp option maxseg size set rt mtu'

/** The guest is told at once, instead of waiting for a timeout. */
export const REFUSE = 'reject with icmpx admin-prohibited'

const forward = ({ bridge, config }: Nat, uplink: string): string[] => [
  // Limits TCP segments to the uplink's MTU, for paths that block the ICMP messages about it.
  `iifname "${bridge}" ${SMALLER_SEGMENTS}`,
  `oifname "${bridge}" ${SMALLER_SEGMENTS}`,
  // Guests may only use addresses of their subnet, and no IPv6.
  `iifname "${bridge}" meta nfproto ipv6 drop`,
  `iifname "${bridge}" ip saddr != ${config.subnet} drop`,
  // Neither other guests' networks nor anything else that the host is connected to, such as its management controller.
  `iifname "${bridge}" oifname != "${uplink}" drop`,
  // Routers do not forward to link-local addresses (RFC 3927).
  `iifname "${bridge}" ip daddr 169.254.0.0/16 drop`,
  `iifname "${bridge}" meta l4proto { tcp, udp } th dport { ${STORAGE_PORTS.join(', ')} } ${REFUSE}`,
  `oifname "${bridge}" ct state established,related accept`,
  // Drops new connections to guests from outside and from other networks.
  `oifname "${bridge}" drop`,
]

export const setOf = (values: readonly string[]): string => `{ ${[...new Set(values)].join(', ')} }`

export const chain = (name: string, hook: string, rules: readonly string[]): string =>
  [`  chain ${name} {`, `    ${hook}`, ...rules.map(rule => `    ${rule}`), '  }'].join('\n')

/** A script that replaces a table atomically. Deleting a missing table is an error, so it is created first. */
export const table = (name: string, chains: readonly string[]): string =>
  [`table inet ${name} { }`, `delete table inet ${name}`, `table inet ${name} {`, ...chains, '}', ''].join('\n')

/**
 * The rules of all networks that this host is the gateway of, as input for `nft -f -`. Values are bridge names, addresses
 * and subnets that were generated or validated.
 */
export function renderFilter(specs: readonly NetworkSpec[], uplink: string): string {
  const nats = specs.flatMap(({ bridge, config }) => {
    const nat = natOf(config)
    return nat === undefined ? [] : [{ bridge, config: nat }]
  })
  const masquerade = ({ bridge, config }: Nat) => `ip saddr ${config.subnet} oifname != "${bridge}" masquerade`
  return table(TABLE, [
    chain('dhcp', '', DHCP_RULES),
    chain('input', 'type filter hook input priority filter; policy accept;', nats.flatMap(input)),
    chain(
      'forward',
      'type filter hook forward priority filter; policy accept;',
      nats.flatMap(nat => forward(nat, uplink)),
    ),
    chain('postrouting', 'type nat hook postrouting priority srcnat; policy accept;', nats.map(masquerade)),
  ])
}
