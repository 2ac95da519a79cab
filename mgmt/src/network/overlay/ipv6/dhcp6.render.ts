import { parseSubnet } from '../../../core/lib/ip.ts'
import type { OverlayConfig } from '../../nat.rules.ts'
import { bridgeMac } from '../../network.rules.ts'
import { mtuOf } from '../mtu.rules.ts'
import type { Row } from '../ovsdb.plan.ts'
import { switchPort } from '../rows.render.ts'
import { addresses6Of, dhcpServer6Of, withoutLength } from './ipv6.rules.ts'

/** The DHCPv6 server that each host has in an overlay network with IPv6. */

export interface ServedNetwork {
  readonly id: string
  readonly config: OverlayConfig
  readonly ports: readonly { mac: string }[]
}

/** The name of its interface, its port in OVN, and the instance of its unit. */
export const dhcp6PortOf = (networkId: string): string => `lqd${networkId.slice(-10)}`
export const isDhcp6Port = (name: string): boolean => /^lqd[0-9a-f]{10}$/.test(name)

/** Locally administered, and apart from those of gateways and routers. */
const macOf = (networkId: string) => `16${bridgeMac(networkId).slice(2)}`

/** Short, because a reinstalled guest has another client id, and has to wait for the lease of the former one to expire. */
const LEASE_TIME = '10m'
export const ADVERTISEMENT_SECONDS = 60

/** Its tunnel key is the number of the broadcast address, which no adapter has. */
export function dhcp6Rows({ id, config: { subnet, subnet6 } }: ServedNetwork): Row[] {
  if (subnet6 === undefined) return []
  const { first, last } = parseSubnet(subnet)
  return [switchPort(dhcp6PortOf(id), 'localport', macOf(id), { 'requested-tnl-key': String(last - first) })]
}

/** The files of its unit. All values are validated addresses and numbers. */
export function renderDhcp6({ id, config, ports }: ServedNetwork, subnet6: string) {
  const settings = {
    MAC: macOf(id),
    ADDRESS: `${dhcpServer6Of(subnet6)}/64`,
    RANGE: `${withoutLength(subnet6)},static,64,${LEASE_TIME}`,
    // The last number says that it is no router.
    ADVERTISEMENT: `mtu:${mtuOf(config)},${ADVERTISEMENT_SECONDS},0`,
  }
  return {
    environment: Object.entries(settings)
      .map(([name, value]) => `${name}=${value}\n`)
      .join(''),
    hosts: ports.map(port => `${port.mac},[${addresses6Of(config, port)}]\n`).join(''),
  }
}
