import type { ClusterPorts } from './tcp-ports.ts'

/** Name of the table that only contains these rules. */
export const TABLE = 'limiquantix_cluster'

/** Open connections per sender that is not a member: more than a joining host, or one with a new address, needs. */
export const CONNECTIONS_MAX = 32

const setOf = (name: string, type: string, addresses: readonly string[]): string => {
  const elements = addresses.length === 0 ? '' : ` elements = { ${addresses.join(', ')} };`
  return `  set ${name} { type ${type};${elements} }`
}

/**
 * Limits the number of connections per sender to the ports of the cluster, as input for `nft -f -`. Known addresses of
 * members are not limited. Others are not blocked, because a member with a new address has to report it.
 */
export function renderPortLimit(
  { api, store, storePeers, gossip }: ClusterPorts,
  members: readonly string[] | undefined,
): string {
  // Deleting a missing table is an error, so it is created first.
  const none = [`table inet ${TABLE} { }`, `delete table inet ${TABLE}`]
  if (members === undefined) return [...none, ''].join('\n')
  const addresses = [...new Set(members)].sort()
  return [
    ...none,
    `table inet ${TABLE} {`,
    setOf(
      'members4',
      'ipv4_addr',
      addresses.filter(address => !address.includes(':')),
    ),
    setOf(
      'members6',
      'ipv6_addr',
      addresses.filter(address => address.includes(':')),
    ),
    '  set others4 { type ipv4_addr; size 65535; flags dynamic; }',
    '  set others6 { type ipv6_addr; size 65535; flags dynamic; }',
    '  chain input {',
    '    type filter hook input priority filter - 10; policy accept;',
    '    iifname "lo" accept',
    `    tcp dport != { ${api}, ${store}, ${storePeers}, ${gossip} } accept`,
    '    meta l4proto != tcp accept',
    '    ct state != new accept',
    '    ip saddr @members4 accept',
    '    ip6 saddr @members6 accept',
    `    add @others4 { ip saddr ct count over ${CONNECTIONS_MAX} } reject with tcp reset`,
    // The owner of an IPv6 address can use its whole subnet.
    `    add @others6 { ip6 saddr & ffff:ffff:ffff:ffff:: ct count over ${CONNECTIONS_MAX} } reject with tcp reset`,
    '  }',
    '}',
    '',
  ].join('\n')
}
