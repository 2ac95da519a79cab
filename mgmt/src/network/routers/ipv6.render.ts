import { overlaps } from '../../core/lib/ip.ts'
import { ADVERTISEMENT_SECONDS } from '../overlay/ipv6/dhcp6.render.ts'
import {
  address6At,
  addresses6Of,
  gateway6Of,
  LINK_LOCAL,
  subnets6Of,
  withoutLength,
} from '../overlay/ipv6/ipv6.rules.ts'
import { mtuOf } from '../overlay/mtu.rules.ts'
import type { OverlayNetwork } from '../overlay/ovn.render.ts'
import type { Row } from '../overlay/ovsdb.plan.ts'
import { inboundAcl, PRIORITY, route, setOf } from '../overlay/rows.render.ts'
import { TRANSIT } from './devices.rules.ts'
import type { PlannedRouter } from './routing.plan.ts'

/** What IPv6 adds to a router. It is routed without translation (ADR 89). */

const transitAddress6 = (number: number) => address6At(TRANSIT.subnet6, number)

/** The transit switch only carries IPv6 to an uplink that has it. */
export const transitCidr6 = ({ uplink }: PlannedRouter, number: number): string | undefined =>
  uplink?.ipv6 && `${transitAddress6(number)}/64`

/** The options of the link to a network. */
export function networkLink6({ config }: OverlayNetwork) {
  if (config.subnet6 === undefined) return {}
  const advertisement = {
    address_mode: 'dhcpv6_stateful',
    send_periodic: 'true',
    max_interval: String(ADVERTISEMENT_SECONDS),
    mtu: String(mtuOf(config)),
  }
  return { cidr6: `${gateway6Of(config.subnet6)}/64`, advertisement }
}

/** Anything but a ping to an address of the router would cause an ICMP error. */
export function onlyPingsAt(link: string, { networks }: PlannedRouter): Row[] {
  const gateways = subnets6Of(networks).map(gateway6Of)
  if (gateways.length === 0) return []
  const match = `outport == "${link}" && ip6.dst == ${setOf([LINK_LOCAL, TRANSIT.subnet6, ...gateways])}`
  return [
    inboundAcl(link, PRIORITY.open, `${match} && icmp6.type == 128 && icmp6.code == 0`, 'allow'),
    inboundAcl(link, PRIORITY.closed, match, 'drop'),
    // OVN would forward these, and a guest can use any of them.
    inboundAcl(link, PRIORITY.closed, `outport == "${link}" && ip6.src == ${LINK_LOCAL}`, 'drop'),
  ]
}

/** The addresses in the subnets that exactly one adapter has, each with the assigned address of that adapter. */
function addressesIn(networks: readonly OverlayNetwork[]) {
  const all = networks.flatMap(({ config, ports }) =>
    ports.flatMap(port =>
      addresses6Of(config, port).flatMap(via =>
        [...new Set([via, ...(port.addresses ?? [])])]
          .filter(address => config.subnet6 !== undefined && overlaps(address, config.subnet6))
          .map(address => ({ address, via })),
      ),
    ),
  )
  return [...Map.groupBy(all, ({ address }) => address).values()].filter(({ length }) => length === 1).flat()
}

export const routeRows6 = ({ id, networks, uplink }: PlannedRouter): Row[] => [
  ...(uplink?.ipv6 ? [route(id, '::/0', transitAddress6(TRANSIT.gateway))] : []),
  ...addressesIn(networks).flatMap(({ address, via }) => (address === via ? [] : route(id, address, via))),
]

/**
 * The ACLs of the uplink, and the routes of the gateway. Only addresses of VMs are let in: for each other one, a scan
 * would make the router ask the whole network.
 */
export function uplinkRows6({ networks, uplink }: PlannedRouter, link: string): Row[] {
  if (!uplink?.ipv6) return []
  const [{ address, gateway }, subnets] = [uplink.ipv6, subnets6Of(networks)]
  const known = [withoutLength(address), ...addressesIn(networks).map(each => each.address)]
  const acl = (priority: number, match: string, action: string) =>
    inboundAcl(link, priority, `outport == "${link}" && ${match}`, action)
  return [
    acl(PRIORITY.refused, `ip6.src == ${setOf([TRANSIT.subnet6, ...subnets])}`, 'drop'),
    acl(PRIORITY.open, `ip6.dst == ${setOf(known)}`, 'allow'),
    acl(PRIORITY.closed, 'ip6', 'drop'),
    // A link-local gateway could be on any link.
    route(link, '::/0', gateway, link),
    ...subnets.map(subnet => route(link, subnet, transitAddress6(TRANSIT.router))),
  ]
}
