import { gatewayOf } from '../../nat.rules.ts'
import type { OverlayNetwork } from '../../overlay/ovn.render.ts'
import type { Row } from '../../overlay/ovsdb.plan.ts'
import { inboundAcl, PRIORITY, setOf } from '../../overlay/rows.render.ts'
import type { LoadBalancer } from '../router.schema.ts'
import { type Endpoint, externalAddressOf, networkWith, type PlannedRouter, servingOf } from '../routing.plan.ts'

type Service = Pick<LoadBalancer, 'address' | 'protocol' | 'port' | 'targetPort'>

export function balancerRow(
  { address, protocol, port, targetPort }: Service,
  backends: readonly Pick<Endpoint, 'address'>[],
): Row {
  const vip = `${address}:${port}`
  return {
    table: 'Load_Balancer',
    key: `balancer ${protocol} ${vip}`,
    columns: {
      name: `${protocol} ${vip}`,
      protocol: [protocol],
      vips: { map: { [vip]: backends.map(each => `${each.address}:${targetPort}`).join() } },
      // Unlike the datapath's own hash, this one chooses the same backend on every host.
      selection_fields: ['ip_dst', 'ip_src', 'tp_dst', 'tp_src'],
    },
  }
}

/** By the side of the router that their address is on. A port forward is a load balancer with one backend. */
export function balancerRows({ networks, uplink, loadBalancers, portForwards }: PlannedRouter) {
  const rows = { internal: [] as Row[], external: [] as Row[] }
  for (const each of loadBalancers)
    rows[networkWith(networks, each.address) ? 'internal' : 'external'].push(balancerRow(each, servingOf(each)))
  for (const { target, ...forward } of portForwards)
    if (uplink && target) rows.external.push(balancerRow({ ...forward, address: externalAddressOf(uplink) }, [target]))
  return rows
}

/** Lets the health checks of the host pass the security groups of the backends in a network. */
export const checkAcls = ({ loadBalancers }: PlannedRouter, { config }: OverlayNetwork): Row[] =>
  loadBalancers.flatMap(({ id, protocol, targetPort, backends, check }) => {
    const addresses = backends.filter(({ subnet }) => subnet === config.subnet).map(({ address }) => address)
    if (addresses.length === 0 || check.type === 'none') return []
    const match = `ip4.src == ${gatewayOf(config)} && ip4.dst == ${setOf(addresses)} && ${protocol}.dst == ${targetPort}`
    return [inboundAcl(id, PRIORITY.check, match, 'allow-related')]
  })
