import { gatewayOf } from '../../nat.rules.ts'
import type { OverlayNetwork } from '../../overlay/ovn.render.ts'
import type { Row } from '../../overlay/ovsdb.plan.ts'
import { inboundAcl, PRIORITY, setOf } from '../../overlay/rows.render.ts'
import { HAIRPIN_ADDRESS } from '../devices.rules.ts'
import { type Endpoint, networkWith, type PlannedRouter } from '../routing.plan.ts'
import { type Service, servicesOf } from '../translations/services.rules.ts'

export function balancerRow(
  { address, protocol, port, targetPort, sessionAffinity }: Omit<Service, 'targets' | 'serving'>,
  backends: readonly Pick<Endpoint, 'address'>[],
  options: Readonly<Record<string, string>> = {},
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
      selection_fields: sessionAffinity ? ['ip_src'] : ['ip_dst', 'ip_src', 'tp_dst', 'tp_src'],
      // A UDP client never notices that its backend has failed, and would stay with it.
      options: { map: { ...options, ct_flush: String(protocol === 'udp') } },
    },
  }
}

/**
 * By the side of the router that their address is on. A connection that returns to its own VM gets that address as its
 * source. An external one will not do: it is also the source of other VMs, whose replies OVN would then return too.
 */
export function balancerRows(router: PlannedRouter) {
  const { internal = [], external = [] } = Object.groupBy(servicesOf(router), ({ address }) =>
    networkWith(router.networks, address) ? 'internal' : 'external',
  )
  return {
    internal: internal.map(each => balancerRow(each, each.serving)),
    external: external.map(each => balancerRow(each, each.serving, { hairpin_snat_ip: HAIRPIN_ADDRESS })),
  }
}

/** Lets the health checks of the host pass the security groups of the backends in a network. */
export const checkAcls = ({ loadBalancers }: PlannedRouter, { config }: OverlayNetwork): Row[] =>
  loadBalancers.flatMap(({ id, protocol, targetPort, backends, check }) => {
    const addresses = backends.filter(({ subnet }) => subnet === config.subnet).map(({ address }) => address)
    if (addresses.length === 0 || check.type === 'none') return []
    const match = `ip4.src == ${gatewayOf(config)} && ip4.dst == ${setOf(addresses)} && ${protocol}.dst == ${targetPort}`
    return [inboundAcl(id, PRIORITY.check, match, 'allow-related')]
  })
