import { ApiError } from '../core/api/errors.ts'
import { invalidField } from '../core/api/invalid-field.ts'
import { overlap, parseSubnet } from '../core/lib/ip.ts'
import { uplinkBridgeOf } from './host-networks/devices.rules.ts'
import type { HostLinkState } from './host-networks/host-network.schema.ts'
import { configProblem, type NatConfig, natOf, type UsedSubnet } from './nat.rules.ts'
import type { Network, NetworkConfig } from './network.schema.ts'
import { hasSubnet, isTunnelled } from './type.rules.ts'

/** Validation of networks. Pure. */

export const BRIDGE_PREFIX = 'lqx'
/** Digits of the id in a bridge's name, which is limited to 15 bytes. The end of a UUID is its random part. */
const ID_DIGITS = 10

const digitsOf = (networkId: string) => networkId.replaceAll('-', '').slice(-ID_DIGITS)

export const bridgeOf = (networkId: string): string => BRIDGE_PREFIX + digitsOf(networkId)

/** The bridge of a bridged network. */
export const bridgeOfUplink = (uplink: string | undefined, managementBridge: string): string =>
  uplink === undefined ? managementBridge : uplinkBridgeOf(uplink)

export const isOurBridge = (name: string): boolean => /^lqx[0-9a-f]{10}$/.test(name)

/** A fixed, locally administered address, so that guests do not have to update their ARP cache when ports change. */
export const bridgeMac = (networkId: string): string => ['02', ...(digitsOf(networkId).match(/../g) ?? [])].join(':')

/** Throws when a config cannot work on this host. */
export function checkConfig(config: NetworkConfig, used: readonly UsedSubnet[]): void {
  const problem = configProblem(config, used)
  if (problem !== undefined) throw invalidField(`config.${problem.field}`, problem.message)
}

/** The problem when the host got an address in the subnet of an existing network; null without one. */
export function overlapProblem(config: NetworkConfig, hostSubnets: readonly string[]): string | null {
  if (!hasSubnet(config)) return null
  const other = hostSubnets.find(subnet => overlap(parseSubnet(config.subnet), parseSubnet(subnet)))
  if (other === undefined) return null
  return `Its subnet overlaps with the host's address ${other}: give this network another subnet.`
}

/** The problem when a host that joined the cluster has a network with the subnet of an overlay network. */
export function sharedSubnetProblem(id: string, config: NetworkConfig, others: ReadonlyMap<string, NetworkConfig>) {
  if (config.type !== 'overlay') return null
  for (const [otherId, other] of others) {
    const nat = natOf(other)
    if (otherId === id || nat === undefined || !overlap(parseSubnet(config.subnet), parseSubnet(nat.subnet))) continue
    return `Its subnet overlaps with ${nat.subnet} of another network on this host, so VMs here may not reach other networks.`
  }
  return null
}

/** What the state of its uplink means for a bridged network. */
export function uplinkTrouble(uplink: HostLinkState | undefined) {
  if (uplink === undefined || uplink.status === 'active') return undefined
  return {
    status: uplink.status === 'degraded' ? 'degraded' : 'down',
    problem: `Uplink "${uplink.name}": ${uplink.problem}`,
  }
}

/** An overlay network is only as healthy as on its worst host. `others` are the networks as other hosts see them. */
export function withOtherHosts(network: Network, others: readonly Network[]): Network {
  if (!isTunnelled(network.config) || network.state.status !== 'active') return network
  const unwell = others.find(({ id, state }) => id === network.id && state.status !== 'active')
  if (unwell === undefined) return network
  const problem = `Another host reports: ${unwell.state.problem}`
  return { ...network, state: { ...network.state, status: 'degraded', problem } }
}

/** A free subnet for the built-in NAT network: 10.77.0.0/24 or one of the next. */
export function freeNatConfig(used: readonly UsedSubnet[]): NatConfig {
  for (let second = 77; second < 256; second++) {
    const subnet = `10.${second}.0.0/24`
    if (used.some(entry => overlap(parseSubnet(subnet), parseSubnet(entry.subnet)))) continue
    const dhcp = { rangeStart: `10.${second}.0.10`, rangeEnd: `10.${second}.0.250` }
    return { type: 'nat', description: 'Private network behind this host', subnet, dhcp, dnsServers: [] }
  }
  throw new ApiError('illegal_state', 'No free subnet for the NAT network was found.')
}

export const setupFailure = (name: string, cause: unknown): ApiError =>
  cause instanceof ApiError
    ? cause
    : new ApiError('unavailable', `"${name}" could not be set up on the host. See the logs of the host.`, { cause })
