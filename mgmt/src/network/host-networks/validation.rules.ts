import { contains, overlap, parseAddress, parseSubnet, type Subnet } from '../../core/lib/ip.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { portOf, uplinkBridgeOf } from './devices.rules.ts'
import { interfacesOf, isSameName, named, routedSubnetsOf, STANDARD_MTU } from './host-network.rules.ts'
import type { HostNetwork, HostNetworkConfig, HostNetworkOverview, Uplink } from './host-network.schema.ts'

/** What is wrong with a configuration that matches its schema. Pure. */

export interface Issue {
  /** Below `config`, such as `networks.0.subnet`. */
  path: string
  message: string
}

export interface Surroundings {
  /** The confirmed configuration. */
  before: HostNetworkConfig
  hosts: HostNetworkOverview['hosts']
  /** The subnets of NAT and overlay networks. */
  guestSubnets: readonly { name: string; subnet: string }[]
}

/** This network, loopback, link-local, multicast and reserved addresses. */
const UNUSABLE = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'].map(parseSubnet)

export const isHostAddress = (subnet: Subnet, address: number): boolean =>
  contains(subnet, address) && address !== subnet.first && address !== subnet.last

const issueIf = (condition: boolean, path: string, message: string): Issue[] => (condition ? [{ path, message }] : [])
const below = (prefix: string, issues: readonly Issue[]): Issue[] =>
  issues.map(({ path, message }) => ({ path: `${prefix}.${path}`, message }))

function nameIssues(name: string, earlier: readonly { name: string }[], deviceOf: (name: string) => string): Issue[] {
  if (isSameName(name, 'management')) return [{ path: 'name', message: `The name "${name}" is reserved.` }]
  const other = earlier.find(each => deviceOf(each.name) === deviceOf(name))
  if (other === undefined) return []
  const message = isSameName(other.name, name)
    ? `The name "${name}" is already in use.`
    : `The name is too similar to "${other.name}". Choose another.`
  return [{ path: 'name', message }]
}

/** Checks the entry of each host, after making sure that the host exists and is listed once. */
function hostIssues<T extends { hostId: string }>(
  entries: readonly T[],
  { hosts }: Surroundings,
  check: (entry: T, host: Surroundings['hosts'][number], earlier: readonly T[]) => Issue[],
): Issue[] {
  return entries.flatMap((entry, index) => {
    const host = hosts.find(({ hostId }) => hostId === entry.hostId)
    const earlier = entries.slice(0, index)
    const path = `hosts.${index}.hostId`
    if (host === undefined) return [{ path, message: `There is no host with the id ${entry.hostId}.` }]
    if (earlier.some(({ hostId }) => hostId === entry.hostId))
      return [{ path, message: `The host ${host.hostName} is listed twice.` }]
    return below(`hosts.${index}`, check(entry, host, earlier))
  })
}

function uplinkIssues(uplink: Uplink, earlier: readonly Uplink[], around: Surroundings): Issue[] {
  const before = named(around.before.uplinks, uplink.name)
  return [
    ...nameIssues(uplink.name, earlier, uplinkBridgeOf),
    ...hostIssues(uplink.hosts, around, ({ hostId, interfaces }, { hostName, state }) => {
      const problemOf = (name: string, index: number) => {
        if (interfaces.indexOf(name) !== index) return `${name} is listed twice for ${hostName}.`
        const other = earlier.find(each => interfacesOf(each, hostId).includes(name))
        if (other !== undefined) return `${name} of ${hostName} already belongs to the uplink "${other.name}".`
        // A broken interface on one host must not block every other change.
        if (state === null || (before !== undefined && interfacesOf(before, hostId).includes(name))) return undefined
        if (state.management.interfaces.includes(name)) return `${name} carries the management network of ${hostName}.`
        const exists = state.interfaces.some(each => each.name === name)
        return exists ? undefined : `The host ${hostName} has no network interface ${name}.`
      }
      return interfaces.flatMap((name, index) => {
        const message = problemOf(name, index)
        return message === undefined ? [] : [{ path: 'interfaces', message }]
      })
    }),
  ]
}

function subnetProblem(text: string, earlier: readonly HostNetwork[], around: Surroundings): string | undefined {
  const subnet = parseSubnet(text)
  if (subnet.prefix < 8 || subnet.prefix > 30) return 'Use a prefix length from 8 to 30.'
  if (UNUSABLE.some(range => overlap(range, subnet))) return `Hosts cannot have addresses in ${text}.`
  const problem = overlapProblem(text, earlier, around)
  return problem && `${problem} Each host network needs a subnet of its own.`
}

function overlapProblem(text: string, earlier: readonly HostNetwork[], around: Surroundings): string | undefined {
  const used = [
    ...routedSubnetsOf(earlier),
    ...earlier.map(other => ({ subnet: other.subnet, by: `the host network "${other.name}"` })),
    ...around.guestSubnets.map(other => ({ subnet: other.subnet, by: `the network "${other.name}"` })),
    ...around.hosts.flatMap(({ hostName, state }) =>
      (state?.management.addresses ?? []).map(cidr => ({ subnet: cidr, by: `the management network of ${hostName}` })),
    ),
  ]
  const other = used.find(each => overlap(parseSubnet(each.subnet), parseSubnet(text)))
  return other && `${text} overlaps with ${other.by} (${other.subnet}).`
}

function routeIssues(network: HostNetwork, earlier: readonly HostNetwork[], around: Surroundings): Issue[] {
  const { subnet, hosts, routes = [] } = network
  const destinationProblem = (text: string, index: number) => {
    if (parseSubnet(text).prefix < 8)
      return 'The default route stays on the management network. Enter the subnet of the storage, /8 or smaller.'
    if (UNUSABLE.some(range => overlap(range, parseSubnet(text)))) return `${text} cannot be routed.`
    return overlapProblem(text, [...earlier, { ...network, routes: routes.slice(0, index) }], around)
  }
  return routes.flatMap(({ destination, gateway }, index) => {
    const message = destinationProblem(destination, index)
    return below(`routes.${index}`, [
      ...(message === undefined ? [] : [{ path: 'destination', message }]),
      ...issueIf(
        !isHostAddress(parseSubnet(subnet), parseAddress(gateway)),
        'gateway',
        `Enter a gateway in ${subnet}, not ${gateway}.`,
      ),
      ...issueIf(
        hosts.some(({ address }) => address === gateway),
        'gateway',
        `${gateway} is the address of a host. Enter that of your router.`,
      ),
    ])
  })
}

function networkIssues(
  network: HostNetwork,
  earlier: readonly HostNetwork[],
  { uplinks }: HostNetworkConfig,
  around: Surroundings,
): Issue[] {
  const subnet = parseSubnet(network.subnet)
  const problem = subnetProblem(network.subnet, earlier, around)
  const uplink = named(uplinks, network.uplink)
  const isOutside = (address: string) => !isHostAddress(subnet, parseAddress(address))
  const range = network.addressRange
  const isBadRange =
    range !== null &&
    (isOutside(range.first) || isOutside(range.last) || parseAddress(range.first) > parseAddress(range.last))
  const general = [
    ...nameIssues(network.name, earlier, portOf),
    ...issueIf(
      network.mtu < STANDARD_MTU && network.purposes.some(purpose => purpose === 'cluster' || purpose === 'overlay'),
      'mtu',
      `Cluster and overlay traffic need an MTU of at least ${STANDARD_MTU}.`,
    ),
    ...issueIf(
      network.uplink !== null && uplink === undefined,
      'uplink',
      `The host network "${network.name}" needs the uplink "${network.uplink}".`,
    ),
  ]
  if (problem !== undefined) return [...general, { path: 'subnet', message: problem }]
  return [
    ...general,
    ...routeIssues(network, earlier, around),
    ...issueIf(isBadRange, 'addressRange', `Enter two addresses in ${network.subnet}, the lower one first.`),
    ...hostIssues(network.hosts, around, ({ hostId, address }, { hostName }, others) => [
      ...issueIf(isOutside(address), 'address', `${address} is not a host address in ${network.subnet}.`),
      ...issueIf(
        others.some(other => other.address === address),
        'address',
        `${address} is assigned to another host.`,
      ),
      ...issueIf(
        uplink !== undefined && interfacesOf(uplink, hostId).length === 0,
        'address',
        `${hostName} has an address in "${network.name}", but no network interface in the uplink "${uplink?.name}".`,
      ),
    ]),
  ]
}

export function configIssues(config: HostNetworkConfig, around: Surroundings): Issue[] {
  const { uplinks, networks } = config
  return [
    ...uplinks.flatMap((uplink, index) =>
      below(`uplinks.${index}`, uplinkIssues(uplink, uplinks.slice(0, index), around)),
    ),
    ...networks.flatMap((network, index) =>
      below(`networks.${index}`, networkIssues(network, networks.slice(0, index), config, around)),
    ),
  ]
}

/** Why a change is refused if it deletes or renames an uplink that bridged networks use. */
export function uplinkInUse(
  before: HostNetworkConfig,
  after: HostNetworkConfig,
  networks: readonly { name: string; config: NetworkConfig }[],
): string | undefined {
  for (const { name } of before.uplinks) {
    const users = networks.filter(({ config }) => config.type === 'bridged' && isSameName(config.uplink, name))
    if (users.length === 0 || named(after.uplinks, name) !== undefined) continue
    const names = users.map(user => `"${user.name}"`).join(', ')
    return `The uplink "${name}" is used by ${names}. Delete these networks first, or give them another uplink.`
  }
  return undefined
}
