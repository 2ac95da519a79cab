import { chain, REFUSE, setOf, table } from '../../nft.render.ts'
import type { ClosedNetwork, Opening } from './reach.rules.ts'

export const REACH_TABLE = 'limiquantix_reach'

const SOURCE = { mac: 'ether saddr', ip: 'ip saddr' }

const opening = ({ senders, subnets }: Opening) =>
  `${senders ? `${SOURCE[senders.by]} ${setOf(senders.addresses)} ` : ''}ip daddr ${setOf(subnets)} accept`

/** As input for `nft -f -`. What this table accepts still has to pass the others. The addresses were validated. */
export function renderReach(networks: readonly ClosedNetwork[], closed: readonly string[]): string {
  const rules = networks.flatMap(({ bridge, openings, dnsServers }) =>
    [
      ...openings.map(opening),
      ...(dnsServers.length > 0 ? [`ip daddr ${setOf(dnsServers)} meta l4proto { tcp, udp } th dport 53 accept`] : []),
      REFUSE,
    ].map(rule => `iifname "${bridge}" ${rule}`),
  )
  const hook = 'type filter hook forward priority filter; policy accept;'
  return table(REACH_TABLE, [
    chain('forward', hook, rules.length === 0 ? [] : [`ip daddr != ${setOf(closed)} accept`, ...rules]),
  ])
}
