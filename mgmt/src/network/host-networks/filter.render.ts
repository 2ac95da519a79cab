import { chain, table } from '../nft.render.ts'
import { PORT_PREFIX } from './devices.rules.ts'
import { destinationsOf } from './host-network.rules.ts'
import type { PortLayout } from './layout.plan.ts'

const TABLE = 'limiquantix_host_networks'

/** As input for `nft -f -`. Names are derived, and subnets were validated. */
export function renderHostFilter(ports: readonly PortLayout[]): string {
  if (ports.length === 0) return table(TABLE, [])
  return table(TABLE, [
    // While an interface lacks its address, the default route would carry its traffic over the management network.
    chain(
      'output',
      'type filter hook output priority filter; policy accept;',
      ports.flatMap(port =>
        destinationsOf(port).map(subnet => `ip daddr ${subnet} oifname != "lo" oifname != "${port.name}" drop`),
      ),
    ),
    // Forwarding is enabled for NAT networks. It must not make the host a router into the storage network.
    chain('forward', 'type filter hook forward priority filter; policy accept;', [
      `iifname "${PORT_PREFIX}*" drop`,
      `oifname "${PORT_PREFIX}*" drop`,
    ]),
  ])
}
