import {
  formatAddress,
  isAddress,
  isInCidr,
  isPrivate,
  PRIVATE,
  parseAddress,
  parseSubnet,
} from '../../../core/lib/ip.ts'
import { gatewayOf } from '../../nat.rules.ts'
import { addressAt, freeNumber, numberAt } from '../../overlay/overlay.rules.ts'
import type { RouterConfig } from '../router.schema.ts'
import { externalAddressOf } from '../routing.plan.ts'
import { sharePorts } from '../translations/ranges.rules.ts'
import { type Connected, inUse, invalid, isHostIn, refuseOverlap } from '../validation.rules.ts'
import type { VpnCreate } from './request.schema.ts'
import type { StoredVpn } from './vpn.kind.ts'
import type { VpnPeer } from './vpn.schema.ts'

/** Addresses of peers, and what a VPN must not be. Pure. */

const RESERVED: Connected[] = ['0.0.0.0/8', '127.0.0.0/8', '169.254.0.0/16', '224.0.0.0/3'].map(subnet => ({
  subnet,
  by: 'the reserved addresses',
}))

/** Undefined unless an endpoint has a name instead of an address. */
export function hostNameOf(endpoint: string | null): string | undefined {
  const host = endpoint?.replace(/:.*/, '')
  return host === undefined || isAddress(host) ? undefined : host
}

/** `AllowedIPs` of WireGuard has the peer's own address among its subnets. */
function withOwnAddress(subnet: string, { presharedKey: _, ...peer }: VpnCreate['peers'][number]) {
  const own = peer.subnets.find(each => each.endsWith('/32') && isHostIn(subnet, each.replace('/32', '')))
  const address = peer.address ?? own?.replace('/32', '')
  return { ...peer, address, subnets: peer.subnets.filter(each => each !== `${address}/32`) }
}

/** A peer without an address keeps the one that it had, because its device is configured with that. A new one gets none of `withheld`. */
export function withAddresses(
  subnet: string,
  wanted: VpnCreate['peers'],
  before: readonly VpnPeer[] = [],
  withheld: readonly string[] = [],
): VpnPeer[] {
  const peers = wanted.map(peer => withOwnAddress(subnet, peer))
  const former = before.filter(({ address }) => isHostIn(subnet, address))
  const known = peers.map(
    ({ id, publicKey, address }) =>
      address ?? (former.find(each => each.publicKey === publicKey) ?? former.find(each => each.id === id))?.address,
  )
  const taken = new Set([...known, ...withheld].map(address => numberAt(subnet, address ?? '')))
  const next = () => {
    const number = freeNumber(subnet, taken)
    if (number === undefined) throw invalid('subnet', `${subnet} has no free address. Give the VPN a larger subnet.`)
    taken.add(number)
    return addressAt(subnet, number)
  }
  return peers.map((peer, index) => ({ ...peer, address: known[index] ?? next() }))
}

/** The peers for another subnet. Each keeps its place in the subnet, or gets a new address if that is too small. */
export const movedPeers = ({ subnet: former, peers }: StoredVpn['config'], subnet: string): VpnCreate['peers'] =>
  peers.map(({ address, ...peer }) => {
    if (isHostIn(subnet, address)) return { ...peer, address }
    const moved = formatAddress(parseSubnet(subnet).first + parseAddress(address) - parseSubnet(former).first)
    return isHostIn(subnet, moved) && !peers.some(each => each.address === moved) ? { ...peer, address: moved } : peer
  })

/** Throws `invalid_request` or `in_use`. */
export function checkVpn({ subnet, peers, keys }: StoredVpn['config']): void {
  if (!isPrivate(parseSubnet(subnet)) || parseSubnet(subnet).prefix > 30)
    throw invalid('subnet', `Choose a private subnet of /30 or larger: in ${PRIVATE.join(', ')}.`)
  const tunnelled = [subnet, ...peers.flatMap(({ subnets }) => subnets)]
  for (const [index, { name, publicKey, address, endpoint }] of peers.entries()) {
    const path = `peers.${index}`
    if (publicKey === keys.publicKey)
      throw invalid(`${path}.publicKey`, "This is the VPN's own key. Enter the public key of the peer.")
    if (!isHostIn(subnet, address) || address === gatewayOf({ subnet }))
      throw invalid(`${path}.address`, `"${name}" needs an address in ${subnet} other than the first, not ${address}.`)
    if (
      endpoint !== null &&
      hostNameOf(endpoint) === undefined &&
      tunnelled.some(each => isInCidr(endpoint.replace(/:.*/, ''), each))
    )
      throw invalid(`${path}.endpoint`, `${endpoint} is inside the VPN. Enter the external address of "${name}".`)
    for (const other of peers.slice(0, index)) {
      if (other.name.toLowerCase() === name.toLowerCase())
        throw inUse(`${path}.name`, `There is already a peer named "${name}". Choose another name.`)
      if (other.publicKey === publicKey)
        throw inUse(`${path}.publicKey`, `"${other.name}" has this key. Each peer needs its own.`)
      if (other.address === address)
        throw inUse(`${path}.address`, `The address ${address} belongs to "${other.name}". Choose another.`)
    }
  }
}

/** Throws when a VPN and its router do not fit together, whichever of them changes. */
export function checkVpnOnRouter(
  { name, config: { subnet, port, peers } }: Pick<StoredVpn, 'name' | 'config'>,
  { uplink, networkIds, routes, portForwards, loadBalancers }: RouterConfig,
  overlays: readonly { id: string; name: string; config: { subnet: string } }[],
): void {
  if (uplink === null) throw invalid('routerId', `The VPN "${name}" needs a router with an uplink.`)
  const services = [...portForwards, ...loadBalancers.filter(({ address }) => address === externalAddressOf(uplink))]
  if (services.some(each => each.protocol === 'udp' && sharePorts(each, { port })))
    throw inUse('port', `The VPN "${name}" cannot share UDP port ${port} with a port forward or a load balancer.`)
  const used: Connected[] = [
    ...overlays
      .filter(({ id }) => networkIds.includes(id))
      .map(each => ({ subnet: each.config.subnet, by: `the network "${each.name}"` })),
    { subnet: uplink.address, by: 'the uplink' },
    ...RESERVED,
  ]
  const claim = (path: string, wanted: string, by: string) => {
    // A route through the uplink may contain it, as the default route does.
    const isWider = (destination: string) => parseSubnet(destination).prefix < parseSubnet(wanted).prefix
    const rivals = routes
      .filter(({ destination, nextHop }) => !(isHostIn(uplink.address, nextHop) && isWider(destination)))
      .map(({ destination }) => ({ subnet: destination, by: 'a static route' }))
    refuseOverlap(path, wanted, [...used, ...rivals], `${wanted} of ${by}`)
    used.push({ subnet: wanted, by })
  }
  claim('subnet', subnet, `the VPN "${name}"`)
  for (const [index, peer] of peers.entries())
    for (const each of peer.subnets) claim(`peers.${index}.subnets`, each, `the VPN site "${peer.name}"`)
}
