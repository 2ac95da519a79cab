import { overlap, parseSubnet } from '../../core/lib/ip.ts'
import { bondOf, portMacOf, portOf, uplinkBridgeOf } from './devices.rules.ts'
import { addressOf, destinationsOf, interfacesOf, isSameName, STANDARD_MTU } from './host-network.rules.ts'
import type {
  HostNetwork,
  HostNetworkConfig,
  HostNetworkRoute,
  ManagementUplink,
  PhysicalInterface,
  UplinkBondMode,
} from './host-network.schema.ts'

/** The part of the configuration that one host applies. Pure. */

/** What a host has now. */
export interface Observed {
  interfaces: (PhysicalInterface & {
    /** The bridge that it is a port of. */
    bridge: string | null
    /** Whether the switch responds to LACP; null outside such a bond. */
    hasLacpPartner: boolean | null
  })[]
  management: Omit<ManagementUplink, 'status' | 'problem'>
  /** The interfaces of the host in host networks. */
  ports: { name: string; cidr: string | null; mtu: number }[]
}

export interface BridgeLayout {
  name: string
  bond: string
  bondMode: UplinkBondMode
  interfaces: string[]
  /** Of the bridge, from which VMs take theirs. */
  mtu: number
  interfaceMtu: number
}

export interface PortLayout {
  name: string
  /** Null for the bridge of the management uplink. */
  bridge: string | null
  mac: string
  vlan: number | null
  mtu: number
  subnet: string
  cidr: string
  routes: HostNetworkRoute[]
}

export interface Layout {
  bridges: BridgeLayout[]
  ports: PortLayout[]
  /** Of the interfaces of the management uplink. */
  managementMtu: number
}

/** A host that has joined, or changed its address, may be managed from one of the subnets. Using it would cut that off. */
export const managementAddressIn = (network: HostNetwork, { management }: Observed): string | undefined =>
  management.addresses.find(cidr =>
    destinationsOf(network).some(subnet => overlap(parseSubnet(cidr), parseSubnet(subnet))),
  )

export const isAvailable = (name: string, { interfaces, management }: Observed): boolean =>
  interfaces.some(each => each.name === name) && !management.interfaces.includes(name)

export function layoutOf(config: HostNetworkConfig, hostId: string, observed: Observed): Layout {
  const networks = config.networks.filter(
    network => addressOf(network, hostId) !== undefined && managementAddressIn(network, observed) === undefined,
  )
  const mtuOn = (uplink: string | null) =>
    Math.max(STANDARD_MTU, ...networks.filter(each => isSameName(each.uplink, uplink)).map(({ mtu }) => mtu))
  return {
    // Also without interfaces: deleting a bridge would detach its VMs, which a revert could not undo.
    bridges: config.uplinks.map(uplink => ({
      name: uplinkBridgeOf(uplink.name),
      bond: bondOf(uplink.name),
      bondMode: uplink.bondMode,
      interfaces: interfacesOf(uplink, hostId).filter(name => isAvailable(name, observed)),
      mtu: uplink.mtu,
      interfaceMtu: Math.max(uplink.mtu, mtuOn(uplink.name)),
    })),
    ports: networks.map(network => ({
      name: portOf(network.name),
      bridge: network.uplink === null ? null : uplinkBridgeOf(network.uplink),
      mac: portMacOf(hostId, network.name),
      vlan: network.vlan,
      mtu: network.mtu,
      subnet: network.subnet,
      routes: network.routes ?? [],
      cidr: `${addressOf(network, hostId)}/${parseSubnet(network.subnet).prefix}`,
    })),
    managementMtu: mtuOn(null),
  }
}
