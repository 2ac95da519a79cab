import { BRIDGE_PREFIX } from '../../network.rules.ts'
import { setOf } from '../../nft.render.ts'
import type { Senders, Shares } from './connections.rules.ts'

export const CONNECTIONS_TABLE = 'limiquantix_connections'

/** All further addresses in a network count as one sender, so that a guest cannot multiply its share. */
const SENDERS = {
  mac: { type: 'ether_addr', field: 'ether saddr' },
  ip: { type: 'ipv4_addr', field: 'ip saddr' },
  network: { type: 'ifname', field: 'iifname' },
}
/** The sets with the senders that have reached their limit lately. */
export const LIMITED_SETS = Object.keys(SENDERS).map(by => `limited_${by}`)

/**
 * Limits the connections that guests open through the host, as input for `nft -f -`. The table is never replaced, because
 * its sets have the counts. An element keeps the limit that it was created with, so each limit has its own sets.
 */
export function renderConnections(
  { pressure, share, smallShare }: Shares,
  { natBridges, macs, addresses }: Senders,
): string {
  const nat = setOf(natBridges.map(name => `"${name}"`))
  const where = `inet ${CONNECTIONS_TABLE}`
  const limits = pressure === 'tight' ? [smallShare, share] : [share]
  const ofSenders = Object.entries(SENDERS).flatMap(([by, { type, field }]) => [
    `add chain ${where} by_${by}`,
    `flush chain ${where} by_${by}`,
    `add set ${where} limited_${by} { type ${type}; size 4096; flags dynamic, timeout; timeout 2m; }`,
    `add chain ${where} refuse_${by}`,
    `flush chain ${where} refuse_${by}`,
    `add rule ${where} refuse_${by} update @limited_${by} { ${field} }`,
    `add rule ${where} refuse_${by} drop`,
    ...limits.flatMap(limit => [
      `add set ${where} ${by}_${limit} { type ${type}; size 65535; flags dynamic; }`,
      `add rule ${where} by_${by} add @${by}_${limit} { ${field} ct count over ${limit} } goto refuse_${by}`,
    ]),
  ])
  const rules = [
    `iifname != "${BRIDGE_PREFIX}*" accept`,
    // Guests have no IPv6 beyond the host. The tunnels do, and the name of their interface begins alike.
    'meta nfproto != ipv4 accept',
    'ct state != new accept',
    'udp sport 68 udp dport 67 accept',
    ...(pressure === 'full' ? ['drop'] : []),
    ...(macs.length > 0 ? [`iifname ${nat} ether saddr ${setOf(macs)} goto by_mac`] : []),
    ...(natBridges.length > 0 ? [`iifname ${nat} goto by_network`] : []),
    ...(addresses.length > 0 ? [`ip saddr ${setOf(addresses)} goto by_ip`] : []),
    'goto by_network',
  ]
  return [
    `add table ${where}`,
    // After tracking has seen the packet, and before it keeps the connection.
    `add chain ${where} prerouting { type filter hook prerouting priority mangle; policy accept; }`,
    `flush chain ${where} prerouting`,
    ...ofSenders,
    ...rules.map(rule => `add rule ${where} prerouting ${rule}`),
    '',
  ].join('\n')
}
