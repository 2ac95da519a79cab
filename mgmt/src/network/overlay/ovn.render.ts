import { gatewayOf, type OverlayConfig } from '../nat.rules.ts'
import { bridgeMac } from '../network.rules.ts'
import { type Adapter, addressAt, GATEWAY_NUMBER, GUEST_MTU, meshAddressOf, tunnelKeyOf } from './overlay.rules.ts'
import type { CurrentRows, Row } from './ovsdb.plan.ts'

/** A network adapter with its address. */
export interface OverlayPort extends Adapter {
  /** Counts from the beginning of the subnet. */
  readonly number: number
}

export interface OverlayNetwork {
  readonly id: string
  readonly config: OverlayConfig
  readonly ports: readonly OverlayPort[]
}

/** The domain of the VMs' names; reserved for private networks. */
const DOMAIN = 'internal'
const LEASE_SECONDS = '43200'
const HOST_NAME = /^[a-z0-9-]+(\.[a-z0-9-]+)*$/

/** Tables that have rows of ours. */
export const NORTHBOUND_TABLES = ['Logical_Switch', 'Logical_Switch_Port', 'DHCP_Options', 'DNS'] as const

const dhcpRow = ({ id, config }: OverlayNetwork): Row => {
  const gateway = gatewayOf(config)
  const servers = config.dnsServers.length === 0 ? [gateway] : config.dnsServers
  const options = {
    server_id: gateway,
    server_mac: bridgeMac(id),
    router: gateway,
    dns_server: servers.length === 1 ? servers.join('') : `{${servers.join(', ')}}`,
    domain_name: `"${DOMAIN}"`,
    lease_time: LEASE_SECONDS,
    mtu: String(GUEST_MTU),
  }
  return { table: 'DHCP_Options', key: `dhcp ${id}`, columns: { cidr: config.subnet, options: { map: options } } }
}

const dnsRow = ({ id, config, ports }: OverlayNetwork): Row => {
  const records = ports.flatMap(({ vmName, number }) => {
    const name = vmName.toLowerCase()
    const address = addressAt(config.subnet, number)
    return HOST_NAME.test(name) ? [name, `${name}.${DOMAIN}`].map(each => [each, address] as const) : []
  })
  return { table: 'DNS', key: `dns ${id}`, columns: { records: { map: Object.fromEntries(records) } } }
}

/** Port names are ids of adapters, which the interfaces of VMs have too; that of a gateway is the id of its network. */
function portRows({ id, config, ports }: OverlayNetwork, isHere: (hostId: string) => boolean): Row[] {
  const gateway: Row = {
    table: 'Logical_Switch_Port',
    key: `port ${id}`,
    columns: {
      name: id,
      // On every host, with the same address: each is the gateway of its own VMs.
      type: 'localport',
      addresses: [`${bridgeMac(id)} ${gatewayOf(config)}`],
      options: { map: { 'requested-tnl-key': String(GATEWAY_NUMBER) } },
    },
  }
  const adapters = ports.map((port): Row => {
    const place = `${port.mac} ${addressAt(config.subnet, port.number)}`
    const key = { 'requested-tnl-key': String(port.number) }
    const isLocal = isHere(port.hostId)
    return {
      table: 'Logical_Switch_Port',
      key: `port ${port.id}`,
      columns: {
        name: port.id,
        type: isLocal ? '' : 'remote',
        addresses: [place],
        // A guest cannot use the address of another one.
        port_security: [[place, ...(port.addresses ?? [])].join(' ')],
        dhcpv4_options: isLocal ? [{ ref: `dhcp ${id}` }] : [],
        options: { map: isLocal ? key : { ...key, 'requested-chassis': port.hostId } },
      },
    }
  })
  return [gateway, ...adapters]
}

/** The networks as this host has them in OVN: adapters of VMs on other hosts are remote ports. */
export function renderNorthbound(networks: readonly OverlayNetwork[], isHere: (hostId: string) => boolean): Row[] {
  return networks.flatMap(network => {
    const ports = portRows(network, isHere)
    const columns = {
      name: network.id,
      ports: ports.map(({ key }) => ({ ref: key })),
      dns_records: [{ ref: `dns ${network.id}` }],
      other_config: { map: { 'requested-tnl-key': String(tunnelKeyOf(network.id)) } },
    }
    return [
      { table: 'Logical_Switch', key: `switch ${network.id}`, columns },
      ...ports,
      dhcpRow(network),
      dnsRow(network),
    ]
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
