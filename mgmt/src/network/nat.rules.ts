import {
  contains,
  formatAddress,
  formatSubnet,
  isPrivate,
  overlap,
  PRIVATE,
  parseAddress,
  parseSubnet,
} from '../core/lib/ip.ts'
import { bootProblem } from './dhcp/options.rules.ts'
import type { NetworkConfig } from './network.schema.ts'

/** Validation of networks with a subnet, shared by the service and the form in the UI. Pure. */

export type NatConfig = Extract<NetworkConfig, { type: 'nat' }>
export type OverlayConfig = Extract<NetworkConfig, { type: 'overlay' }>

/**
 * What a host does for a network as its gateway. An overlay network has a gateway on each host, and its addresses are
 * assigned elsewhere. Undefined for a bridged network.
 */
export const natOf = (config: NetworkConfig): NatConfig | undefined =>
  config.type === 'overlay' ? { ...config, type: 'nat', dhcp: null } : config.type === 'nat' ? config : undefined

export const subnet6Of = (config: NetworkConfig): string | undefined =>
  config.type === 'overlay' ? config.subnet6 : undefined

const MIN_PREFIX = 8
/** Addresses are also the numbers of ports, of which OVN has 2^15. */
const MIN_OVERLAY_PREFIX = 17
/** The smallest subnet with a gateway and five addresses for VMs. */
const MAX_PREFIX = 29

/** Special-purpose ranges (RFC 6890), in which no VM can have an address. */
const RESERVED = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '192.0.0.0/24', '224.0.0.0/3']

export type Addressing = Pick<OverlayConfig, 'subnet' | 'gateway'>

export const gatewayOf = ({ subnet, gateway }: Addressing): string =>
  gateway ?? formatAddress(parseSubnet(subnet).first + 1)

/** True when guests use the host as DNS server: without configured servers, or with its own address among them. */
export const servesDns = (config: NatConfig): boolean =>
  config.dnsServers.length === 0 || config.dnsServers.includes(gatewayOf(config))

/** What DHCP tells guests beside their address. Undefined for a network without a subnet. */
export function routingOf(
  config: NetworkConfig | undefined,
): { gateways: string[]; nameServers: string[] } | undefined {
  const nat = config && natOf(config)
  return (
    nat && { gateways: [gatewayOf(nat)], nameServers: nat.dnsServers.length > 0 ? nat.dnsServers : [gatewayOf(nat)] }
  )
}

/** NFS, iSCSI and NVMe/TCP servers grant access by address or name, on each of their own addresses. */
export const STORAGE_PORTS = [2049, 3260, 4420]

/** A problem with one field of a config. */
export interface ConfigProblem {
  field:
    | 'subnet'
    | 'subnet6'
    | 'gateway'
    | 'bootFile'
    | 'bootServer'
    | 'dhcp.rangeStart'
    | 'dhcp.rangeEnd'
    | 'dnsServers'
  message: string
}

/** An address range in use, with its owner for error messages. */
export interface UsedSubnet {
  /** Another network's subnet, or an address of the host with its prefix length. */
  subnet: string
  subnet6?: string | undefined
  by: string
  isHost?: boolean
  /** A router connects it with the network in question. */
  isRouted?: boolean
}

function subnetProblem(text: string, used: readonly UsedSubnet[], isOverlay: boolean): string | undefined {
  const minPrefix = isOverlay ? MIN_OVERLAY_PREFIX : MIN_PREFIX
  const subnet = parseSubnet(text)
  if (subnet.prefix < minPrefix || subnet.prefix > MAX_PREFIX) {
    return `Choose a subnet between /${minPrefix} and /${MAX_PREFIX}.`
  }
  if (formatSubnet(subnet) !== text) return `Write the subnet as ${formatSubnet(subnet)}.`
  if (!isOverlay && !isPrivate(subnet)) return `Choose a private subnet: in ${PRIVATE.join(', ')}.`
  const reserved = RESERVED.find(each => overlap(subnet, parseSubnet(each)))
  if (reserved !== undefined) return `The addresses in ${reserved} are reserved. Choose another subnet.`
  const other = used.find(entry => overlap(subnet, parseSubnet(entry.subnet)))
  return other && `${text} overlaps with ${other.subnet} of ${other.by}.`
}

function gatewayProblem(config: Addressing): ConfigProblem | undefined {
  const [{ first, last }, gateway] = [parseSubnet(config.subnet), parseAddress(gatewayOf(config))]
  if (first < gateway && gateway < last) return undefined
  return {
    field: 'gateway',
    message: `Choose a gateway between ${formatAddress(first + 1)} and ${formatAddress(last - 1)}.`,
  }
}

function rangeProblem(config: NatConfig): ConfigProblem | undefined {
  if (config.dhcp === null) return undefined
  const subnet = parseSubnet(config.subnet)
  const [start, end] = [parseAddress(config.dhcp.rangeStart), parseAddress(config.dhcp.rangeEnd)]
  const free = { ...subnet, first: subnet.first + 2, last: subnet.last - 1 }
  const [first, last] = [formatAddress(free.first), formatAddress(free.last)]
  const message = `Choose a DHCP range between ${first} and ${last}; ${gatewayOf(config)} is the gateway.`
  if (!contains(free, start)) return { field: 'dhcp.rangeStart', message }
  if (!contains(free, end)) return { field: 'dhcp.rangeEnd', message }
  return start > end ? { field: 'dhcp.rangeEnd', message: 'The DHCP range ends before it starts.' } : undefined
}

/**
 * Rejects DNS servers that guests cannot reach: themselves, the host's address in another network, and other NAT
 * networks.
 */
function dnsProblem(config: NatConfig, used: readonly UsedSubnet[]): string | undefined {
  const gateway = gatewayOf(config)
  for (const server of config.dnsServers) {
    if (/^(0|127)\./.test(server)) return `${server} is the guest itself. The host’s DNS server is at ${gateway}.`
    const isOf = ({ subnet, isHost }: UsedSubnet) =>
      isHost ? subnet.split('/')[0] === server : contains(parseSubnet(subnet), parseAddress(server))
    const other = used.find(each => !each.isRouted && isOf(each))
    if (other !== undefined) {
      return `${server} belongs to ${other.by} and cannot be reached from here. The host’s DNS server is at ${gateway}.`
    }
  }
  return undefined
}

/** Why a config is not valid. `used` are the other NAT networks and the host's addresses, if known. */
export function configProblem(config: NetworkConfig, used: readonly UsedSubnet[]): ConfigProblem | undefined {
  const nat = natOf(config)
  if (nat === undefined) return undefined
  const subnet = subnetProblem(nat.subnet, used, config.type === 'overlay')
  if (subnet !== undefined) return { field: 'subnet', message: subnet }
  const twin = used.find(({ subnet6 }) => subnet6 !== undefined && subnet6 === subnet6Of(config))
  if (twin !== undefined) return { field: 'subnet6', message: `${twin.subnet6} is already the subnet of ${twin.by}.` }
  const dns = dnsProblem(nat, used)
  return (
    gatewayProblem(nat) ??
    rangeProblem(nat) ??
    bootProblem(nat) ??
    (dns === undefined ? undefined : { field: 'dnsServers', message: dns })
  )
}
