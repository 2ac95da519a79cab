import { withoutLength } from '../../overlay/ipv6/ipv6.rules.ts'
import { gatewayMtu } from '../../overlay/mtu.rules.ts'
import type { Row } from '../../overlay/ovsdb.plan.ts'
import type { Place } from '../../overlay/ports.render.ts'
import {
  inboundAcl,
  link,
  PRIORITY,
  route,
  routerWith,
  setOf,
  switchPort,
  switchWith,
} from '../../overlay/rows.render.ts'
import { gateOf, macOf, TRANSIT, transitAddress } from '../devices.rules.ts'
import { transitCidr6, uplinkRows6 } from '../ipv6.render.ts'
import { externalAddressOf, networkWith, type PlannedRouter, type PlannedUplink, subnetsOf } from '../routing.plan.ts'
import { natRows } from '../translations/nat.render.ts'
import { routedAddressesOf } from '../translations/routed.rules.ts'
import { tunnelledBy } from '../vpn/vpn.plan.ts'

/** Without the ACLs, any neighbour could send to private addresses through the gateway, or pose as a VM. */
function uplinkRows(router: PlannedRouter, uplink: PlannedUplink): Row[] {
  const { id, networks, floatingIps, loadBalancers } = router
  const name = `${id}-uplink`
  const offered = [...floatingIps.filter(({ target }) => target), ...loadBalancers]
    .map(({ address }) => address)
    .filter(address => !networkWith(networks, address))
  const own = [externalAddressOf(uplink), ...offered]
  const admitted = [...own, ...routedAddressesOf(router)]
  const rows = [
    switchPort(`${id}-physical`, 'localnet', 'unknown', { network_name: gateOf(id) }),
    ...link({
      name,
      mac: macOf(id, 'uplink'),
      cidr: uplink.address,
      cidr6: uplink.ipv6?.address,
      // Announces all its addresses, by which the switches learn of a failover.
      switchOptions: { 'nat-addresses': 'router' },
      refused: [`ip4.src == ${setOf([TRANSIT.subnet, ...own, ...subnetsOf(router), ...tunnelledBy(router.vpn)])}`],
    }),
    inboundAcl(name, PRIORITY.open, `outport == "${name}" && ip4.dst == ${setOf(admitted)}`, 'allow'),
    inboundAcl(name, PRIORITY.closed, `outport == "${name}" && ip4`, 'drop'),
    ...uplinkRows6(router, name),
  ]
  return [switchWith(name, rows), ...rows]
}

/** The part of a router that translates addresses. It exists on one host; the others only have a remote port for it. */
export function gatewayRows(router: PlannedRouter, balancers: readonly Row[], { chassis, isHere }: Place) {
  const { id, uplink } = router
  if (uplink?.hostId === undefined) return { onTransit: [], others: [] }
  const [name, mac, address] = [`${id}-gateway`, macOf(id, 'gateway'), transitAddress(TRANSIT.gateway)]
  const switchOptions = { 'requested-tnl-key': String(TRANSIT.gateway) }
  const cidr6 = transitCidr6(router, TRANSIT.gateway)
  if (!isHere(uplink.hostId)) {
    const place = [mac, address, ...(cidr6 ? [withoutLength(cidr6)] : [])].join(' ')
    const options = { ...switchOptions, 'requested-chassis': uplink.hostId }
    return { onTransit: [switchPort(`${name}-remote`, 'remote', place, options)], others: [] }
  }
  const routerOptions = { gateway_mtu: String(gatewayMtu(router.networks)) }
  const onTransit = link({ name, mac, cidr: `${address}/24`, cidr6, switchOptions, routerOptions })
  const rows = [
    ...uplinkRows(router, uplink),
    ...natRows(router, externalAddressOf(uplink)),
    route(name, '0.0.0.0/0', uplink.gateway),
    ...router.uplinkRoutes.map(({ destination, nextHop }) => route(name, destination, nextHop)),
    ...subnetsOf(router).map(subnet => route(name, subnet, transitAddress(TRANSIT.router))),
  ]
  return { onTransit, others: [routerWith(name, [...onTransit, ...rows, ...balancers], { chassis }), ...rows] }
}
