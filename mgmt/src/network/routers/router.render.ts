import { isInCidr, overlaps } from '../../core/lib/ip.ts'
import { gatewayOf } from '../nat.rules.ts'
import { bridgeMac } from '../network.rules.ts'
import { addressAt, gatewayNumberOf, tunnelKeyOf } from '../overlay/overlay.rules.ts'
import { adapterRows, namesOf, networkRows, type OverlayNetwork } from '../overlay/ovn.render.ts'
import type { Row } from '../overlay/ovsdb.plan.ts'
import type { Place } from '../overlay/ports.render.ts'
import { link, route, routerWith, setOf, switchPort, switchWith } from '../overlay/rows.render.ts'
import { standbyPort } from '../overlay/virtual/virtual.render.ts'
import { standbysIn } from '../overlay/virtual/virtual.rules.ts'
import { balancerRows, checkAcls } from './balancers/balancer.render.ts'
import { macOf, TRANSIT, transitAddress } from './devices.rules.ts'
import { gatewayRows } from './gateway/gateway.render.ts'
import { networkLink6, onlyPingsAt, routeRows6, transitCidr6 } from './ipv6.render.ts'
import { LINK_LOCAL4 } from './path.rules.ts'
import { endpointsOf, ownerOf, type PlannedRouter, subnetsOf } from './routing.plan.ts'
import { hairpinAcls } from './translations/hairpin.render.ts'
import { vpnRows } from './vpn/vpn.render.ts'

/**
 * A router and its networks as rows of OVN's northbound database (ADR 80):
 *
 *     networks ── router, on every host ── transit switch ─┬─ gateway, on one host ── gate ── uplink
 *                                                          ├─ VPN endpoint, on the same host
 *                                                          └─ the host's interface of each network
 */

export const ROUTER_TABLES = [
  'Logical_Router',
  'Logical_Router_Port',
  'Logical_Router_Static_Route',
  'Logical_Router_Policy',
  'NAT',
  'Load_Balancer',
] as const

/** The host keeps the gateway address of each network, to serve DNS and to check backends. */
const hostRows = ({ id, networks }: PlannedRouter): Row[] =>
  networks.flatMap((network, index) => {
    const number = TRANSIT.firstHostPort + index
    const place = `${bridgeMac(network.id)} ${transitAddress(number)}`
    return [
      switchPort(network.id, 'localport', place, { 'requested-tnl-key': String(number) }),
      route(id, gatewayOf(network.config), transitAddress(number)),
    ]
  })

/** Without an uplink, traffic leaves through the host, as it does without a router. */
function hostExitRows(router: PlannedRouter): Row[] {
  const policy = (priority: number, match: string, action: string, nexthops: string[] = []): Row => ({
    table: 'Logical_Router_Policy',
    key: `policy ${router.id} ${match}`,
    columns: { priority, match, action, nexthops },
  })
  return [
    policy(2, `ip4.dst == ${setOf(subnetsOf(router))}`, 'allow'),
    ...router.networks.map(({ config }, index) =>
      policy(1, `ip4.src == ${config.subnet}`, 'reroute', [transitAddress(TRANSIT.firstHostPort + index)]),
    ),
  ]
}

/** Declared addresses need routes: the reply to an ARP request goes to the router on the VM's host, whichever has asked. */
function routeRows({ id, networks, routes }: PlannedRouter): Row[] {
  const endpoints = endpointsOf(networks)
  return [
    route(id, '0.0.0.0/0', transitAddress(TRANSIT.gateway)),
    ...routes.map(({ destination, target }) => route(id, destination, target?.address ?? 'discard')),
    ...endpoints.flatMap(({ declared, subnet, address }) =>
      [...new Set(declared)]
        .filter(each => overlaps(each, subnet) && ownerOf(endpoints, each))
        .map(each => route(id, each, address)),
    ),
    ...networks
      .flatMap(({ virtualAddresses = [] }) => virtualAddresses)
      .flatMap(({ address, holderId }) => {
        const holder = endpoints.find(({ adapterId }) => adapterId === holderId)
        return holder ? route(id, address, holder.address) : []
      }),
  ]
}

/**
 * The router takes over the MAC address of the gateway, so that running guests notice nothing. OVN requires it to have an
 * IP address of its own there, which is that of the subnet: no guest can have it.
 */
function networkLink(router: PlannedRouter, network: OverlayNetwork): Row[] {
  const [{ id, networks, loadBalancers }, { config }] = [router, network]
  const name = `${id}-${network.id}`
  const balancers = loadBalancers.map(({ address }) => address).filter(each => isInCidr(each, config.subnet))
  const rows = link({
    name,
    mac: bridgeMac(network.id),
    cidr: config.subnet,
    ...networkLink6(network),
    switchOptions: {
      'requested-tnl-key': String(gatewayNumberOf(config)),
      arp_proxy: [gatewayOf(config), ...new Set(balancers)].join(' '),
    },
    refused: [`ip4.dst == ${setOf([LINK_LOCAL4, ...networks.map(each => addressAt(each.config.subnet, 0))])}`],
  })
  return [...rows, ...onlyPingsAt(name, router)]
}

/** The next hop of a route may use the addresses that it forwards for. */
const withForwarded = ({ routes }: PlannedRouter, network: OverlayNetwork): OverlayNetwork => ({
  ...network,
  ports: network.ports.map(port => {
    const forwarded = routes.filter(({ target }) => target?.adapterId === port.id).map(each => each.destination)
    return { ...port, addresses: [...(port.addresses ?? []), ...forwarded] }
  }),
})

/** What the VMs behind a router can resolve. */
export const namesBehind = ({ loadBalancers, networks }: PlannedRouter) => [
  ...loadBalancers.map(({ name, projectId, address }) => ({ name, projectId, addresses: [address] })),
  ...networks.flatMap(namesOf),
]

export function renderRouter(router: PlannedRouter, place: Place): Row[] {
  const { id, networks, uplink } = router
  const { internal, external } = balancerRows(router)
  const balancers = [...internal, ...external]
  const names = namesBehind(router)
  const inside = networks.flatMap(network => {
    const rows = [
      ...networkLink(router, network),
      ...adapterRows(withForwarded(router, network), place),
      ...standbysIn(network, place.isHere).map(standbyPort),
      ...checkAcls(router, network),
      ...hairpinAcls(router, network),
    ]
    return [...networkRows(network, [...rows, ...balancers], names), ...rows]
  })
  const transit = [
    ...link({
      name: `${id}-transit`,
      mac: macOf(id, 'router'),
      cidr: `${transitAddress(TRANSIT.router)}/24`,
      cidr6: transitCidr6(router, TRANSIT.router),
      // The host takes its guests for neighbours.
      switchOptions: {
        'requested-tnl-key': String(TRANSIT.router),
        arp_proxy: networks.map(({ config }) => config.subnet).join(' '),
      },
    }),
    ...hostRows(router),
    ...vpnRows(router, place.isHere),
  ]
  const own = [
    ...inside,
    ...transit,
    ...routeRows(router),
    ...routeRows6(router),
    ...(uplink ? [] : hostExitRows(router)),
  ]
  const gateway = gatewayRows(router, external, place)
  const key = { other_config: { map: { 'requested-tnl-key': String(tunnelKeyOf(id)) } } }
  return [
    routerWith(id, own),
    switchWith(`${id}-transit`, [...transit, ...gateway.onTransit, ...(router.vpn ? internal : [])], key),
    ...own,
    ...balancers,
    ...gateway.onTransit,
    ...gateway.others,
  ]
}
