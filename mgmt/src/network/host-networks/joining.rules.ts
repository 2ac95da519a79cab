import { pathOf, type RawRecord } from '../../core/kinds/scope.rules.ts'
import { formatAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { tryParseStored } from '../../core/lib/parse-stored.ts'
import { uplinkBridgeOf } from './devices.rules.ts'
import { hostNetworkRecord } from './host-network.kind.ts'
import { addressOf, destinationsOf, interfacesOf, isSameName, named, routedSubnetsOf } from './host-network.rules.ts'
import type { HostNetwork, HostNetworkConfig, Uplink } from './host-network.schema.ts'
import { isAvailable, managementAddressIn, type Observed } from './layout.plan.ts'
import { isHostAddress } from './validation.rules.ts'

/** A host that joins a cluster adopts its uplinks and host networks. Pure. */

function configIn(records: readonly RawRecord[]): HostNetworkConfig | undefined {
  const record = records.find(each => pathOf(each) === hostNetworkRecord.key)
  return record && tryParseStored(hostNetworkRecord.schema, record.value)?.config
}

interface Inventory {
  uplinks: string[]
  subnets: string[]
}

export function hostNetworkInventory(records: readonly RawRecord[]): { hostNetworks?: Inventory } {
  const config = configIn(records)
  if (config === undefined) return {}
  const [uplinks, subnets] = [config.uplinks.map(({ name }) => name), config.networks.flatMap(destinationsOf)]
  return { hostNetworks: { uplinks, subnets } }
}

/** The host would lose these, and with them its storage or the connections of its VMs. */
export function hostNetworkObstacles(own: readonly RawRecord[], cluster: Inventory | undefined): string[] {
  const config = configIn(own)
  if (config === undefined || cluster === undefined) return []
  const remedy = 'Add it to the cluster, or delete it on this host.'
  return [
    ...config.uplinks
      .filter(({ name }) => !cluster.uplinks.some(other => isSameName(other, name)))
      .map(({ name }) => `The cluster has no uplink "${name}". ${remedy}`),
    ...config.networks
      .filter(({ subnet }) => !cluster.subnets.includes(subnet))
      .map(({ name, subnet }) => `The cluster has no host network with the subnet of "${name}", ${subnet}. ${remedy}`),
    ...routedSubnetsOf(config.networks)
      .filter(({ subnet }) => !cluster.subnets.includes(subnet))
      .map(({ subnet }) => `No host network of the cluster has a route to ${subnet}. ${remedy}`),
  ]
}

/** The interfaces that the host has in an uplink of this name, otherwise those that all other hosts use. */
function interfacesFor(uplink: Uplink, observed: Observed): string[] {
  const own = observed.interfaces.filter(({ bridge }) => bridge === uplinkBridgeOf(uplink.name))
  if (own.length > 0) return own.map(({ name }) => name)
  const [first = [], ...others] = uplink.hosts.map(({ interfaces }) => interfaces)
  const isCommon = others.every(other => other.toSorted().join() === first.toSorted().join())
  return isCommon && first.every(name => isAvailable(name, observed)) ? first : []
}

/** The one that it has in this subnet already, otherwise the first free one of the range. */
function addressFor(network: HostNetwork, observed: Observed): string | undefined {
  const gateways = (network.routes ?? []).map(({ gateway }) => gateway)
  const taken = new Set([...network.hosts.map(({ address }) => address), ...gateways].map(parseAddress))
  const isFree = (address: number) => isHostAddress(parseSubnet(network.subnet), address) && !taken.has(address)
  const own = observed.ports.flatMap(({ cidr }) => (cidr === null ? [] : parseAddress(cidr.split('/', 1)[0] ?? '')))
  const kept = own.find(isFree)
  if (kept !== undefined) return formatAddress(kept)
  if (network.addressRange === null) return undefined
  const last = parseAddress(network.addressRange.last)
  for (let address = parseAddress(network.addressRange.first); address <= last; address++)
    if (isFree(address)) return formatAddress(address)
  return undefined
}

/** Nothing is guessed: an address outside a range could belong to a storage system. */
export function withJoinedHost(config: HostNetworkConfig, hostId: string, observed: Observed): HostNetworkConfig {
  const used = new Set(config.uplinks.flatMap(uplink => interfacesOf(uplink, hostId)))
  const uplinks = config.uplinks.map(uplink => {
    const interfaces = interfacesOf(uplink, hostId).length > 0 ? [] : interfacesFor(uplink, observed)
    if (interfaces.length === 0 || interfaces.some(name => used.has(name))) return uplink
    for (const name of interfaces) used.add(name)
    return { ...uplink, hosts: [...uplink.hosts, { hostId, interfaces }] }
  })
  const networks = config.networks.map(network => {
    const uplink = named(uplinks, network.uplink)
    const isConnected = uplink === undefined || interfacesOf(uplink, hostId).length > 0
    if (!isConnected || addressOf(network, hostId) !== undefined || managementAddressIn(network, observed))
      return network
    const address = addressFor(network, observed)
    return address === undefined ? network : { ...network, hosts: [...network.hosts, { hostId, address }] }
  })
  return { uplinks, networks }
}
