import { isInCidr, versionOf } from '../../core/lib/ip.ts'
import { gatewayOf, natOf, STORAGE_PORTS, servesDns, subnet6Of } from '../nat.rules.ts'
import { gateway6Of } from '../overlay/ipv6/ipv6.rules.ts'
import { departureOf, entryOf, type Hop, LINK_LOCAL4 } from '../routers/path.rules.ts'
import { hasSubnet, isTunnelled } from '../type.rules.ts'
import { isSameVlans } from '../vlan.rules.ts'
import { type End, hasAddress, isInNetwork, routerOf, type Scene, virtualAddressOf } from './ends.rules.ts'
import type { Packet, Peer } from './verdict.rules.ts'

/** What the networks between the ends of a trace do with a new connection. Pure. */

const DNS_PORT = 53

const hop = (verdict: Hop['verdict'], text: string): Hop => ({ title: 'Network', verdict, text })
const isPrivate = ({ network }: End) => network !== undefined && hasSubnet(network.config)
export const sideOf = ({ network, address }: End) => ({ networkId: network?.id, address })

function isSameSegment(from: End, to: End): boolean {
  const [a, b] = [from.network?.config, to.network?.config]
  if (a?.type === 'bridged' && b?.type === 'bridged') return a.uplink === b.uplink && isSameVlans(a, b)
  return a !== undefined && from.network === to.network && !to.isForwarded
}

const translatedTo = (address: string | undefined): Peer => ({
  address,
  groupIds: [],
  hint: `Behind its ${address === undefined ? 'host' : 'router'}, the source is not recognised as a member.`,
})

/** A declared address outside the subnets of its network, to which no static route leads. */
const isStray = (end: End) =>
  isPrivate(end) && end.address !== undefined && !end.isForwarded && !isInNetwork(end.address, end.network)

/** Why packets from other networks do not find the address of an end, be they requests or replies. */
export function unroutedHop(scene: Scene, end: End): Hop | undefined {
  const { adapter, network, address } = end
  if (isStray(end)) return hop('blocked', `${address} is outside ${network?.name}, and no static route leads to it.`)
  const sharing = scene.adapters.filter(each => each.networkId === network?.id && hasAddress(each, address))
  if (adapter === undefined || end.isForwarded || sharing.length < 2 || !routerOf(scene, network)) return undefined
  const virtual = virtualAddressOf(scene, adapter, address)
  if (virtual)
    return virtual.holderId ? undefined : hop('blocked', `No VM has announced the virtual address ${address}.`)
  return hop('blocked', `Several network adapters declare ${address}, so it only works within ${network?.name}.`)
}

function segmentHop(from: End, to: End): Hop {
  if (isStray(from) !== isStray(to))
    return hop(
      'unknown',
      `One end is outside the subnet of ${from.network?.name}, so the guests need routes to each other.`,
    )
  const isPhysical = from.network?.config.type === 'bridged' && from.adapter?.hostId !== to.adapter?.hostId
  const note = isPhysical ? ' Their hosts are connected by your switches, which must carry it.' : ''
  return hop('passes', `Both ends are in ${from.network?.name}.${note}`)
}

/** For a connection between a layer-2 overlay and anything else, which only a guest can forward. */
function layer2Hop({ adapters }: Scene, from: End, to: End): Hop | undefined {
  const [inside, other] = from.network?.config.type === 'layer2' ? [from, to] : [to, from]
  if (inside.network?.config.type !== 'layer2') return undefined
  const { id, name } = inside.network
  const outside = new Set(adapters.flatMap(({ networkId, vmId }) => (networkId === id ? [] : vmId)))
  const gateways = adapters.filter(
    each => each.networkId === id && each.id !== inside.adapter?.id && outside.has(each.vmId),
  )
  if (gateways[0])
    return hop(
      'unknown',
      `Only a VM, such as ${gateways[0].vmName}, can connect ${name} with other networks. What it forwards is not checked.`,
    )
  if (other.network === undefined)
    return hop('unknown', `No VM connects ${name} with other networks, but a guest in it may have ${other.address}.`)
  return hop('blocked', `No VM connects the layer-2 overlay ${name} with other networks.`)
}

/** Why the host does not let a connection out of a private network. */
function hostRefusal(
  { infrastructure, hostSubnets, networks, isOutOfReach }: Scene,
  from: End,
  { address = '' }: End,
  { port }: Packet,
) {
  const refused = (what: string) => hop('blocked', `VMs in ${from.network?.name} cannot reach ${what}.`)
  if (from.isForwarded)
    return hop('blocked', `Without an uplink, ${from.address} only reaches the networks of its router.`)
  if (versionOf(address) === 6) return refused('other networks by IPv6')
  if (address === '') return STORAGE_PORTS.includes(port ?? 0) ? refused('storage ports') : undefined
  if (networks.some(each => isInNetwork(address, each))) return refused('other private networks')
  if (isInCidr(address, LINK_LOCAL4)) return refused('link-local addresses')
  if (infrastructure.members.includes(address)) return refused('the hosts')
  if (hostSubnets.some(subnet => isInCidr(address, subnet)))
    return refused('host networks, or the subnets behind their routes')
  if (infrastructure.storage.includes(address) && port !== DNS_PORT) return refused('storage servers')
  if (from.adapter && isOutOfReach(from.adapter.id, address, port === DNS_PORT))
    return hop('blocked', `${address} is private, and not among the reachable subnets of the VM's project.`)
  return STORAGE_PORTS.includes(port ?? 0) ? refused('storage ports') : undefined
}

export interface Path {
  readonly path: Hop | undefined
  /** The router of the destination, when the connection has left by the uplink of another one. */
  readonly entry?: Hop | undefined
  /** The source as the destination sees it, when that is its host or its router. */
  readonly translated?: Peer
}

export function pathOf(scene: Scene, from: End, to: End, packet: Packet): Path {
  if (isSameSegment(from, to)) return { path: segmentHop(from, to) }
  const viaGuest = layer2Hop(scene, from, to)
  if (viaGuest) return { path: viaGuest }
  const isUnrouted = (end: End) => isPrivate(end) && routerOf(scene, end.network) === undefined
  // Hosts do not forward IPv6, whatever the router of the other end does.
  const isStranded = versionOf(to.address ?? from.address ?? '') === 6 && [from, to].some(isUnrouted)
  const routed = isStranded ? undefined : departureOf(scene.routers, sideOf(from), sideOf(to))
  if (routed?.verdict === 'blocked') return { path: routed }
  const isDelivered = routed !== undefined && !routed.isOutbound
  const isOutside = routed ? routed.isOutbound : !isPrivate(from)
  const entry = isOutside ? entryOf(scene.routers, sideOf(to)) : undefined
  if (isPrivate(to) && !isDelivered && entry === undefined)
    return { path: hop('blocked', `${to.network?.name} is private: it takes no connections from other networks.`) }
  const unrouted = unroutedHop(scene, from) ?? unroutedHop(scene, to)
  if (unrouted) return { path: unrouted }
  const translation = routed?.source !== undefined && { translated: translatedTo(routed.source) }
  if (routed) return { path: routed, entry, ...translation }
  if (entry) return { path: entry }
  if (!isPrivate(from))
    return { path: hop('passes', 'It crosses your physical network, whose routers and firewalls are not checked.') }
  const text = `It leaves ${from.network?.name} with the address of the host. Your routers and firewalls are not checked.`
  return { path: hostRefusal(scene, from, to, packet) ?? hop('passes', text), translated: translatedTo(undefined) }
}

/** For an end in a private network that no adapter has. `caller` is the source, when this end is the destination. */
export function vacantHop(scene: Scene, { network, address }: End, packet: Packet, caller?: End): Hop | undefined {
  const config = network && natOf(network.config)
  if (network === undefined || config === undefined) return undefined
  const title = `Gateway of ${network.name}`
  const subnet6 = routerOf(scene, network) && subnet6Of(network.config)
  const isHost = address === gatewayOf(config)
  if (isHost && caller === undefined) return undefined
  if (caller && (isHost || (subnet6 && address === gateway6Of(subnet6)))) {
    if (caller.adapter === undefined || caller.isForwarded)
      return { title, verdict: 'blocked', text: 'It only responds to VMs.' }
    const offersDns = isHost && servesDns(config)
    const responds = packet.protocol === 'icmp' || (offersDns && packet.port === DNS_PORT)
    return {
      title,
      verdict: responds ? 'passes' : 'blocked',
      text: `It only responds to pings${offersDns ? ' and DNS queries' : ''}.`,
    }
  }
  if (network.config.type === 'overlay') return hop('blocked', `No VM in ${network.name} has the address ${address}.`)
  return hop(
    'unknown',
    `No VM in ${network.name} has leased or declared ${address}, but a guest may use it as a static address.`,
  )
}

/** `departure` and `arrival` are the hosts whose gateways the connection passes, if any. */
export function tunnelHop(scene: Scene, from: End, to: End, departure?: string, arrival?: string): Hop | undefined {
  const [source, destination] = [from, to].map(end =>
    end.network && isTunnelled(end.network.config) ? end.adapter?.hostId : undefined,
  )
  const legs =
    departure || arrival
      ? [
          [source, departure],
          [arrival ?? departure, destination],
        ]
      : [[source, destination]]
  if (legs.some(([a, b]) => a && b && scene.isCutOff(a, b)))
    return hop('blocked', 'A tunnel between the hosts on its path is down.')
  const unwell = [from, to].find(({ network }) => network?.problem)?.network
  return unwell && hop('unknown', `${unwell.name} has a problem: ${unwell.problem}`)
}
