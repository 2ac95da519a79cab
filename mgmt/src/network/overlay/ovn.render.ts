import type { InProject } from '../../core/api/project-id.ts'
import { reverseNameOf } from '../../core/lib/ip.ts'
import { ovnDhcpOptions } from '../dhcp/options.render.ts'
import { gatewayOf, type OverlayConfig } from '../nat.rules.ts'
import { bridgeMac } from '../network.rules.ts'
import type { Candidate } from '../security/membership.rules.ts'
import { dhcp6Rows } from './ipv6/dhcp6.render.ts'
import { addresses6Of, LINK_LOCAL } from './ipv6/ipv6.rules.ts'
import { isBoundHere } from './migration/binding.rules.ts'
import { mtuOf } from './mtu.rules.ts'
import { type NameClaim, type Named, namesIn } from './names.rules.ts'
import { type Adapter, addressAt, gatewayNumberOf, meshAddressOf, tunnelKeyOf } from './overlay.rules.ts'
import type { CurrentRows, Row } from './ovsdb.plan.ts'
import { adapterPort, broadcastRows, type Place } from './ports.render.ts'
import { switchPort, switchWith } from './rows.render.ts'
import type { VirtualAddress } from './virtual/virtual.rules.ts'

/** A network adapter with its address. */
export interface OverlayPort extends Adapter, Candidate {
  /** Counts from the beginning of the subnet. */
  readonly number: number
  /** False when its cable is unplugged. */
  readonly connected?: boolean
}

export interface OverlayNetwork extends InProject {
  readonly id: string
  readonly config: OverlayConfig
  readonly ports: readonly OverlayPort[]
  readonly virtualAddresses?: readonly VirtualAddress[]
}

/** The domain of the VMs' names; reserved for private networks. */
export const DOMAIN = 'internal'
const LEASE_SECONDS = '43200'
const HOST_NAME = /^[a-z0-9-]+(\.[a-z0-9-]+)*$/

/** Tables that have rows of ours. */
export const NORTHBOUND_TABLES = ['Logical_Switch', 'Logical_Switch_Port', 'DHCP_Options', 'DNS', 'QoS'] as const

const dhcpRow = ({ id, config }: OverlayNetwork): Row => {
  const gateway = gatewayOf(config)
  const servers = config.dnsServers.length === 0 ? [gateway] : config.dnsServers
  const options = {
    server_id: gateway,
    server_mac: bridgeMac(id),
    router: gateway,
    dns_server: servers.length === 1 ? servers.join('') : `{${servers.join(', ')}}`,
    ...ovnDhcpOptions(config, DOMAIN),
    lease_time: LEASE_SECONDS,
    mtu: String(mtuOf(config)),
  }
  return { table: 'DHCP_Options', key: `dhcp ${id}`, columns: { cidr: config.subnet, options: { map: options } } }
}

/** The addresses that DHCP gives an adapter, IPv4 first. */
export const assignedTo = (config: OverlayConfig, port: OverlayPort): string[] => [
  addressAt(config.subnet, port.number),
  ...addresses6Of(config, port),
]

export const namesOf = ({ config, ports }: OverlayNetwork): NameClaim[] =>
  ports.map(port => ({
    name: port.vmName,
    addresses: assignedTo(config, port),
    vmId: port.vmId,
    projectId: port.projectId,
  }))

/** What the VMs of a network resolve. `foreign` are the names beyond it. */
export const publishedIn = (network: OverlayNetwork, foreign: readonly NameClaim[]): Named[] =>
  namesIn(network, [...foreign, ...namesOf(network)])

/** The names that are valid in DNS, in lower case. */
export const resolvable = (names: readonly Named[]): Named[] =>
  names
    .map(({ name, addresses }) => ({ name: name.toLowerCase(), addresses }))
    .filter(({ name }) => HOST_NAME.test(name))

/** Of equal names, the last one counts. */
function dnsRow({ id: networkId, config }: OverlayNetwork, names: readonly Named[]): Row {
  const records = resolvable(names).flatMap(({ name, addresses }) => [
    ...[name, `${name}.${DOMAIN}`].map(each => [each, addresses.join(' ')]),
    ...addresses.map(address => [reverseNameOf(address), `${name}.${DOMAIN}`]),
  ])
  // OVN refuses AAAA queries for IPv4 names that it owns. That only serves to keep them from outside servers: the host has a
  // better response (names.render.ts).
  const asksOutside = config.dnsServers.some(server => server !== gatewayOf(config))
  const options = { map: { 'ovn-owned': String(asksOutside) } }
  return { table: 'DNS', key: `dns ${networkId}`, columns: { records: { map: Object.fromEntries(records) }, options } }
}

export function adapterRows(network: OverlayNetwork, place: Place): Row[] {
  const { id, config, ports } = network
  // Windows and NetworkManager choose link-local addresses that cannot be predicted.
  const linkLocal = config.subnet6 === undefined ? [] : [LINK_LOCAL]
  const rows = ports.map(port => {
    const assigned = [port.mac, ...assignedTo(config, port)].join(' ')
    return adapterPort(port, port.number, place, {
      addresses: [assigned],
      // A guest cannot use the address of another one.
      port_security: [[assigned, ...linkLocal, ...(port.addresses ?? [])].join(' ')],
      dhcpv4_options: isBoundHere(port, place.isHere) ? [{ ref: `dhcp ${id}` }] : [],
    })
  })
  return [...rows, ...broadcastRows(network, place)]
}

/** The switch of a network with `attached`, and its DHCP and DNS. `foreign` are the names beyond it that VMs can resolve. */
export function networkRows(
  network: OverlayNetwork,
  attached: readonly Row[],
  foreign: readonly NameClaim[] = [],
): Row[] {
  const dns = dnsRow(network, publishedIn(network, foreign))
  const columns = {
    dns_records: [{ ref: dns.key }],
    other_config: { map: { 'requested-tnl-key': String(tunnelKeyOf(network.id)) } },
  }
  const dhcp6 = dhcp6Rows(network)
  return [switchWith(network.id, [...attached, ...dhcp6], columns), dhcpRow(network), dns, ...dhcp6]
}

/** Networks without a router, as this host has them in OVN. */
export function renderNorthbound(networks: readonly OverlayNetwork[], place: Place): Row[] {
  return networks.flatMap(network => {
    const { id, config } = network
    // On every host, with the same address: each is the gateway of its own VMs.
    const gateway = switchPort(id, 'localport', `${bridgeMac(id)} ${gatewayOf(config)}`, {
      'requested-tnl-key': String(gatewayNumberOf(config)),
    })
    const ports = [gateway, ...adapterRows(network, place)]
    return [...networkRows(network, ports), ...ports]
  })
}

/** Changes of the other hosts in the southbound database. Everything that depends on a host is derived from its id. */
export function planChassis(current: CurrentRows, hostIds: readonly string[]): object[] {
  const rows = (current.get('Chassis') ?? []).filter(row => JSON.stringify(row.other_config).includes('"is-remote"'))
  const known = new Set(rows.map(row => String(row.name)))
  const added = hostIds
    .filter(id => !known.has(id))
    .flatMap((id, index) => {
      const encap = { type: 'geneve', ip: meshAddressOf(id), chassis_name: id, options: ['map', [['csum', 'true']]] }
      const chassis = {
        name: id,
        hostname: id,
        encaps: ['named-uuid', `encap${index}`],
        other_config: ['map', [['is-remote', 'true']]],
      }
      return [
        { op: 'insert', table: 'Encap', 'uuid-name': `encap${index}`, row: encap },
        { op: 'insert', table: 'Chassis', row: chassis },
      ]
    })
  const gone = rows.filter(row => !hostIds.includes(String(row.name)))
  return [...added, ...gone.map(row => ({ op: 'delete', table: 'Chassis', where: [['_uuid', '==', row._uuid]] }))]
}
