import { ApiError } from '../../core/api/errors.ts'
import { formatSubnet, isInCidr, normalCidr, overlap, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { gatewayOf } from '../nat.rules.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { LINK_LOCAL, subnets6Of, withoutLength } from '../overlay/ipv6/ipv6.rules.ts'
import { mtuOf } from '../overlay/mtu.rules.ts'
import type { Adapter } from '../overlay/overlay.rules.ts'
import type { OverlayNetwork } from '../overlay/ovn.render.ts'
import { virtualAddressIn } from '../overlay/virtual/virtual.rules.ts'
import { TRANSIT } from './devices.rules.ts'
import type { PortForward, RouterConfig } from './router.schema.ts'
import { endpointsOf, externalAddressOf, ownerOf, type RouterRecord } from './routing.plan.ts'
import { isRange, lastPortOf, rangeText, sharePorts } from './translations/ranges.rules.ts'

/** What a router must not be. Each error names its field, as those of a schema do. Pure. */

export interface Inventory {
  /** The other routers. */
  readonly routers: readonly RouterRecord[]
  readonly networks: readonly { id: string; name: string; config: NetworkConfig }[]
  readonly overlays: readonly OverlayNetwork[]
  readonly adapters: readonly Adapter[]
  readonly hosts: readonly { id: string; name: string; addresses: readonly string[]; isWitness: boolean }[]
}

export interface Connected {
  readonly subnet: string
  readonly by: string
}

const refusal = (code: 'invalid_request' | 'in_use') => (path: string, message: string) =>
  new ApiError(code, message, { details: { issues: [{ in: 'body', path, message }] } })
export const [invalid, inUse] = [refusal('invalid_request'), refusal('in_use')]

/** Not the address of the subnet itself, nor its broadcast address. */
export function isHostIn(cidr: string, address: string): boolean {
  const { first, last } = parseSubnet(cidr)
  return first < parseAddress(address) && parseAddress(address) < last
}
const subnetOf = (cidr: string) => formatSubnet(parseSubnet(cidr))

export function refuseOverlap(path: string, subnet: string, others: readonly Connected[], what = subnet): void {
  const other = others.find(each => overlap(parseSubnet(each.subnet), parseSubnet(subnet)))
  if (other) throw invalid(path, `${what} overlaps with ${other.subnet} of ${other.by}.`)
}

/** Returns the subnets that the router is connected to. */
function checkNetworks({ networkIds, uplink }: RouterConfig, { networks, routers }: Inventory): Connected[] {
  const find = (path: string, id: string) => {
    const network = networks.find(each => each.id === id)
    if (network === undefined) throw invalid(path, `There is no network with the id ${id}.`)
    return network
  }
  const connected: Connected[] = [{ subnet: TRANSIT.subnet, by: "the router's internal link" }]
  let first: { name: string; mtu: number } | undefined
  for (const { id, name, config } of networkIds.map(each => find('networkIds', each))) {
    if (config.type === 'layer2')
      throw invalid(
        'networkIds',
        `"${name}" is a layer-2 overlay, which has no subnet to route. Use a VM as its gateway.`,
      )
    if (config.type !== 'overlay') throw invalid('networkIds', `"${name}" is not an overlay network.`)
    first ??= { name, mtu: mtuOf(config) }
    if (first.mtu !== mtuOf(config))
      throw invalid(
        'networkIds',
        `The networks of a router need the same MTU: "${first.name}" has ${first.mtu}, and "${name}" has ${mtuOf(config)}.`,
      )
    const other = routers.find(router => router.config.networkIds.includes(id))
    if (other) throw inUse('networkIds', `"${name}" is already connected to the router "${other.name}".`)
    refuseOverlap('networkIds', config.subnet, connected)
    connected.push({ subnet: config.subnet, by: `the network "${name}"` })
  }
  if (uplink === null) return connected
  const { name, config } = find('uplink.networkId', uplink.networkId)
  if (config.type !== 'bridged' || config.trunk !== undefined)
    throw invalid('uplink.networkId', `"${name}" cannot be an uplink. Choose a bridged network that is not a trunk.`)
  const [subnet, address] = [subnetOf(uplink.address), externalAddressOf(uplink)]
  if (!isHostIn(subnet, address)) throw invalid('uplink.address', `${address} is not a host address in ${subnet}.`)
  refuseOverlap('uplink.address', subnet, connected)
  if (!isHostIn(subnet, uplink.gateway)) throw invalid('uplink.gateway', `Enter a gateway in ${subnet}.`)
  return [...connected, { subnet, by: 'the uplink' }]
}

const addressesOf = ({ uplink, floatingIps, loadBalancers }: RouterConfig) => [
  ...(uplink ? [externalAddressOf(uplink)] : []),
  ...(uplink?.ipv6 ? [withoutLength(uplink.ipv6.address)] : []),
  ...[...floatingIps, ...loadBalancers].map(({ address }) => address),
]

/** Who has each address, as far as the cluster knows. */
function ownersOf({ uplink, routes }: RouterConfig, { routers, overlays, adapters, hosts }: Inventory) {
  const owners = new Map<string, string>()
  const add = (owner: string, addresses: readonly string[]) => {
    for (const address of addresses) owners.set(address, owner)
  }
  for (const { destination, nextHop } of routes) add(`the next hop to ${destination}`, [nextHop])
  for (const { name, addresses } of hosts) add(`the host ${name}`, addresses)
  for (const { name, config } of routers) add(`the router "${name}"`, addressesOf(config))
  for (const { vmName, addresses = [] } of adapters) add(`the VM "${vmName}"`, addresses)
  for (const { vmName, address } of endpointsOf(overlays)) add(`the VM "${vmName}"`, [address])
  add('the gateway', [...overlays.map(({ config }) => gatewayOf(config)), ...(uplink ? [uplink.gateway] : [])])
  return owners
}

function checkAddresses(config: RouterConfig, inventory: Inventory, inside: readonly OverlayNetwork[]): void {
  const { uplink, floatingIps, portForwards, loadBalancers } = config
  const owners = ownersOf(config, inventory)
  const requireFree = (path: string, address: string, subnets: readonly string[], what: string) => {
    if (!subnets.some(subnet => isHostIn(subnet, address)))
      throw invalid(path, `${what} ${address} is not a host address in ${subnets.join(' or ')}. Give it another.`)
    const owner = owners.get(address) ?? [...owners].find(([subnet]) => isInCidr(address, subnet))?.[1]
    if (owner) throw inUse(path, `The address ${address} belongs to ${owner}. Choose another.`)
  }
  if (uplink === null && floatingIps.length + portForwards.length > 0)
    throw invalid('uplink', 'Floating IP addresses and port forwards need an uplink.')
  const outside = uplink ? [subnetOf(uplink.address)] : []
  if (uplink) requireFree('uplink.address', externalAddressOf(uplink), outside, 'The external address')
  // Load balancers may share an address with each other and with the router.
  const connected = [...outside, ...inside.map(each => each.config.subnet)]
  for (const [index, { name, address }] of loadBalancers.entries())
    requireFree(`loadBalancers.${index}.address`, address, connected, `For the load balancer "${name}",`)
  if (uplink) owners.set(externalAddressOf(uplink), 'the router itself')
  for (const [index, { address }] of floatingIps.entries()) {
    const path = `floatingIps.${index}.address`
    requireFree(path, address, outside, 'The floating IP')
    const balancer = loadBalancers.find(each => each.address === address)
    if (balancer)
      throw inUse(path, `A floating IP and the load balancer "${balancer.name}" cannot share the address ${address}.`)
    owners.set(address, 'another floating IP')
  }
}

function refuseOverlap6(path: string, { uplink }: RouterConfig, subnet6: string | undefined): void {
  const outside = uplink?.ipv6 && normalCidr(uplink.ipv6.address)
  if (outside && subnet6 && (isInCidr(withoutLength(outside), subnet6) || isInCidr(withoutLength(subnet6), outside)))
    throw invalid(path, `The network's subnet ${subnet6} overlaps with ${outside} of the router's uplink.`)
}

function checkIpv6(config: RouterConfig, inventory: Inventory, inside: readonly OverlayNetwork[]): void {
  // A host that has joined may have brought a network along.
  const twice = subnets6Of(inside).find((each, index, all) => all.indexOf(each) < index)
  if (twice) throw invalid('networkIds', `Two of the networks have the IPv6 prefix ${twice}.`)
  if (!config.uplink?.ipv6) return
  const { address: cidr, gateway } = config.uplink.ipv6
  const [path, address, subnet] = ['uplink.ipv6.address', withoutLength(cidr), normalCidr(cidr) ?? cidr]
  for (const each of subnets6Of(inside)) refuseOverlap6(path, config, each)
  const owner = address === gateway ? 'the gateway' : ownersOf(config, inventory).get(address)
  if (owner) throw inUse(path, `The address ${address} belongs to ${owner}. Choose another.`)
  if (![subnet, LINK_LOCAL].some(each => isInCidr(gateway, each)))
    throw invalid('uplink.ipv6.gateway', `Enter a gateway in ${subnet}, or a link-local one.`)
}

function checkRange(path: string, forward: PortForward): void {
  const { port, lastPort, targetPort } = forward
  if (lastPortOf(forward) < port)
    throw invalid(`${path}.lastPort`, `The range ${port}-${lastPort} ends before it starts.`)
  if (isRange(forward) && targetPort !== port)
    throw invalid(`${path}.targetPort`, 'A range leads to the same ports of the VM. Leave the target port empty.')
}

/** Of two entries with the same port, the one that has changed since `before` is refused. */
function checkPorts({ uplink, portForwards, loadBalancers }: RouterConfig, before: RouterConfig | undefined): void {
  const address = uplink ? externalAddressOf(uplink) : ''
  const services = [
    ...portForwards.map((each, index) => ({ ...each, address, path: `portForwards.${index}`, what: 'a port forward' })),
    ...loadBalancers.map((each, index) => ({
      ...each,
      path: `loadBalancers.${index}`,
      what: `the load balancer "${each.name}"`,
    })),
  ]
  const former = [...(before?.portForwards ?? []), ...(before?.loadBalancers ?? [])]
  const isKept = (wanted: (typeof services)[number]) =>
    former.some(
      each => each.id === wanted.id && each.protocol === wanted.protocol && rangeText(each) === rangeText(wanted),
    )
  const { kept = [], changed = [] } = Object.groupBy(services, each => (isKept(each) ? 'kept' : 'changed'))
  const inOrder = [...kept, ...changed]
  for (const [index, wanted] of inOrder.entries()) {
    const other = inOrder
      .slice(0, index)
      .find(each => each.address === wanted.address && each.protocol === wanted.protocol && sharePorts(each, wanted))
    if (other === undefined) continue
    const service = `${wanted.protocol.toUpperCase()} port ${Math.max(other.port, wanted.port)} of ${wanted.address}`
    throw inUse(`${wanted.path}.port`, `${service} already has ${other.what}.`)
  }
}

function checkServices({ portForwards, loadBalancers }: RouterConfig): void {
  for (const [index, forward] of portForwards.entries()) checkRange(`portForwards.${index}`, forward)
  for (const [index, balancer] of loadBalancers.entries()) {
    const [path, { name, protocol, check, tags }] = [`loadBalancers.${index}`, balancer]
    if (loadBalancers.slice(0, index).some(other => other.name.toLowerCase() === name.toLowerCase()))
      throw inUse(`${path}.name`, `There is already a load balancer named "${name}". Choose another name.`)
    if (tags.length === 0) throw invalid(`${path}.tags`, 'Enter a tag that its backends have.')
    if (protocol === 'udp' && check.type === 'http') throw invalid(`${path}.check`, 'An HTTP check needs TCP.')
  }
}

/** A VM that has left since `before` is a problem in the state, and does not block other changes. */
function checkTargets(config: RouterConfig, before: RouterConfig | undefined, inside: readonly OverlayNetwork[]): void {
  const vmIds = new Set(endpointsOf(inside).map(({ vmId }) => vmId))
  for (const list of ['floatingIps', 'portForwards'] as const)
    for (const [index, { vmId }] of config[list].entries())
      if (vmId !== null && !vmIds.has(vmId) && !before?.[list].some(each => each.vmId === vmId))
        throw invalid(`${list}.${index}.vmId`, "Choose a VM with a network adapter in one of the router's networks.")
  for (const [index, { vmId }] of config.floatingIps.entries())
    if (vmId !== null && config.floatingIps.slice(0, index).some(each => each.vmId === vmId))
      throw inUse(`floatingIps.${index}.vmId`, 'This VM already has a floating IP address.')
}

function checkTargetAddresses(
  { floatingIps }: RouterConfig,
  before: RouterConfig | undefined,
  inside: readonly OverlayNetwork[],
): void {
  const endpoints = endpointsOf(inside)
  for (const [index, { vmId, targetAddress: target }] of floatingIps.entries()) {
    if (target === undefined) continue
    const path = `floatingIps.${index}.targetAddress`
    const hasTarget = ({ targetAddress }: (typeof floatingIps)[number]) => targetAddress === target
    if (vmId !== null) throw invalid(path, 'Specify either a VM or a virtual address, not both.')
    if (floatingIps.slice(0, index).some(hasTarget)) throw inUse(path, `${target} already has a floating IP address.`)
    if (before?.floatingIps.some(hasTarget) || virtualAddressIn(inside, target)) continue
    const owner = ownerOf(endpoints, target)
    if (owner?.address === target)
      throw invalid(path, `${target} is assigned to "${owner.vmName}". Choose that VM instead.`)
    if (owner === undefined || !isHostIn(owner.subnet, target))
      throw invalid(
        path,
        `Enter an address in the router's networks that is declared for the network adapters of its VMs.`,
      )
  }
}

function checkRoutes(
  { routes, uplink }: RouterConfig,
  before: RouterConfig | undefined,
  inside: readonly OverlayNetwork[],
  connected: readonly Connected[],
): void {
  const endpoints = endpointsOf(inside)
  const isExternal = (nextHop: string) => uplink !== null && isHostIn(uplink.address, nextHop)
  const lengthOf = (subnet: string) => parseSubnet(subnet).prefix
  for (const [index, { destination, nextHop }] of routes.entries()) {
    const [field, length] = [`routes.${index}.destination`, lengthOf(destination)]
    if (length === 0) throw invalid(field, "The default route leads to the uplink's gateway. Enter a smaller subnet.")
    // Only a route through the uplink may contain other subnets: a VM could use the addresses in them.
    const earlier = routes
      .slice(0, index)
      .filter(other => !isExternal(other.nextHop) || lengthOf(other.destination) >= length)
      .map(other => ({ subnet: other.destination, by: 'another route' }))
    const others = [...connected, ...earlier].filter(({ subnet }) => !isExternal(nextHop) || lengthOf(subnet) <= length)
    refuseOverlap(field, destination, others)
    if (isExternal(nextHop)) continue
    const path = `routes.${index}.nextHop`
    if (!inside.some(({ config }) => isHostIn(config.subnet, nextHop)))
      throw invalid(path, `The next hop ${nextHop} is neither in the router's networks nor in its uplink's subnet.`)
    if (virtualAddressIn(inside, nextHop)) continue
    if (!ownerOf(endpoints, nextHop) && !before?.routes.some(each => each.nextHop === nextHop))
      throw invalid(path, `The next hop ${nextHop} must be the address of exactly one VM, or a virtual address.`)
  }
}

/** Throws `invalid_request` or `in_use`. */
export function checkRouter(config: RouterConfig, before: RouterConfig | undefined, inventory: Inventory): void {
  const connected = checkNetworks(config, inventory)
  const inside = inventory.overlays.filter(({ id }) => config.networkIds.includes(id))
  checkRoutes(config, before, inside, connected)
  checkAddresses(config, inventory, inside)
  checkIpv6(config, inventory, inside)
  checkServices(config)
  checkPorts(config, before)
  checkTargets(config, before, inside)
  checkTargetAddresses(config, before, inside)
  const { preferredHostId: hostId } = config
  if (hostId === null || hostId === before?.preferredHostId) return
  if (!inventory.hosts.some(({ id, isWitness }) => id === hostId && !isWitness))
    throw invalid('preferredHostId', 'Choose a host of the cluster that is not a witness.')
}

/** Throws when the change of a network would break a router that is connected to it. */
export function checkRoutedChange(
  { id, name }: { id: string; name: string },
  [before, after]: readonly [NetworkConfig | undefined, NetworkConfig],
  routers: readonly RouterRecord[],
): undefined {
  const router = routers.find(({ config }) => config.networkIds.includes(id) || config.uplink?.networkId === id)
  if (router === undefined) return
  if (after.type === 'bridged' && after.trunk !== undefined)
    throw new ApiError('in_use', `"${name}" is the uplink of the router "${router.name}", so it cannot be a trunk.`)
  if (after.type === 'overlay') refuseOverlap6('config.subnet6', router.config, after.subnet6)
  if (before?.type === 'overlay' && after.type === 'overlay' && before.subnet !== after.subnet)
    throw new ApiError('in_use', `Disconnect "${name}" from the router "${router.name}" to change its subnet.`)
  if (before?.type === 'overlay' && after.type === 'overlay' && gatewayOf(before) !== gatewayOf(after))
    throw new ApiError('in_use', `Disconnect "${name}" from the router "${router.name}" to change its gateway.`)
}
