import type { Row } from '../../overlay/ovsdb.plan.ts'
import { setOf } from '../../overlay/rows.render.ts'
import { MAX_PORT } from '../../security/ports.rules.ts'
import { balancerRow } from '../balancers/balancer.render.ts'
import { TRANSIT, transitAddress } from '../devices.rules.ts'
import { type Endpoint, type PlannedRouter, subnetsOf } from '../routing.plan.ts'
import { isRange, lastPortOf, type PortRange } from './ranges.rules.ts'
import { isRouted } from './routed.rules.ts'
import { forwardedRangesOf, servicesOf } from './services.rules.ts'

const LAST_SYSTEM_PORT = 1023
/** With fewer ports than these, outbound connections would run out of them. */
const MIN_FREE_PORTS = 100
/** Path MTU discovery needs these errors. They have no port, and connection tracking finds their VM. */
const UNREACHABLE = 'icmp4.type == 3'

/** The largest range of unprivileged ports without any of these, which do not overlap. */
function freeRange(used: readonly PortRange[]): string | undefined {
  const sorted = used.toSorted((a, b) => a.port - b.port)
  const ranges = [0, ...sorted.map(lastPortOf)].map((last, index) => ({
    from: Math.max(last, LAST_SYSTEM_PORT) + 1,
    to: (sorted[index]?.port ?? MAX_PORT + 1) - 1,
  }))
  const { from, to } = ranges.reduce((best, each) => (each.to - each.from > best.to - best.from ? each : best))
  return to - from < MIN_FREE_PORTS ? undefined : `${from}-${to}`
}

const portMatch = (field: string, range: PortRange) =>
  isRange(range) ? `(${range.port} <= ${field} <= ${range.lastPort})` : `${field} == ${range.port}`

const nat = (routerId: string, type: string, external: string, internal: string, more: Row['columns'] = {}): Row => ({
  table: 'NAT',
  key: ['nat', routerId, external, internal, ...(more.match ? [more.match] : [])].join(' '),
  columns: { type, external_ip: external, logical_ip: internal, ...more },
})

/** Translates the source of the packets that `match`. Any rule with a match outranks that of a floating address. */
const matchedSnatRows = (router: PlannedRouter, own: string, match: string, more: Row['columns'] = {}): Row[] => [
  ...subnetsOf(router).map(subnet => nat(router.id, 'snat', own, subnet, { match, priority: 1, ...more })),
  ...router.floatingIps.flatMap(({ address, target }) =>
    target ? nat(router.id, 'snat', address, target.address, { match, priority: 3 }) : [],
  ),
]

/**
 * Replies to outbound connections take precedence over forwards. So a VM that sent from a forwarded UDP port, as a former
 * target does, would get that port's datagrams for as long as they keep coming. Only the current targets keep the port.
 */
function forwardedPortRows(router: PlannedRouter, own: string): Row[] {
  const services = servicesOf(router).filter(({ protocol, address }) => protocol === 'udp' && address === own)
  const ranges = forwardedRangesOf(router).filter(({ protocol }) => protocol === 'udp')
  const used = [...services, ...ranges, ...(router.vpn ? [router.vpn] : [])]
  const free = freeRange(used)
  if (used.length === 0 || free === undefined) return []
  const keep = (ports: PortRange, { address }: Endpoint) =>
    nat(router.id, 'snat', own, address, { match: portMatch('udp.src', ports), priority: 2 })
  return [
    ...matchedSnatRows(router, own, used.map(each => portMatch('udp.src', each)).join(' || '), {
      external_port_range: free,
    }),
    ...services
      .filter(({ port, targetPort }) => port === targetPort)
      .flatMap(service => service.serving.map(each => keep(service, each))),
    ...ranges.map(range => keep(range, range.target)),
  ]
}

/** Without NAT, a VM that calls an external address of its own router is still translated, or the reply would bypass the gateway. */
const sourceRows = (router: PlannedRouter, own: string): Row[] =>
  isRouted(router)
    ? matchedSnatRows(router, own, `ip4.dst == ${setOf(subnetsOf(router))}`)
    : [...subnetsOf(router).map(subnet => nat(router.id, 'snat', own, subnet)), ...forwardedPortRows(router, own)]

/** The address translation of a gateway with the external address `own`. */
export function natRows(router: PlannedRouter, own: string): Row[] {
  const { id, vpn, floatingIps } = router
  const endpoint = transitAddress(TRANSIT.vpn)
  const forVpn = (port: number) => [
    nat(id, 'snat', own, endpoint),
    balancerRow({ address: own, protocol: 'udp', port, targetPort: port }, [{ address: endpoint }]),
  ]
  return [
    ...(vpn ? forVpn(vpn.port) : []),
    ...sourceRows(router, own),
    ...floatingIps.flatMap(({ address, target }) => (target ? nat(id, 'dnat_and_snat', address, target.address) : [])),
    ...forwardedRangesOf(router).map(({ protocol, target, ...range }) =>
      nat(id, 'dnat', own, target.address, { match: `${portMatch(`${protocol}.dst`, range)} || ${UNREACHABLE}` }),
    ),
  ]
}
