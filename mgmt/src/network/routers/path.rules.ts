import { isInCidr, versionOf } from '../../core/lib/ip.ts'
import { subnets6Of } from '../overlay/ipv6/ipv6.rules.ts'
import type { NetworkTraceStep } from '../security/trace.schema.ts'
import type { Packet } from '../security/verdict.rules.ts'
import {
  type Endpoint,
  externalAddressOf,
  networkWith,
  type PlannedRouter,
  servingOf,
  subnetsOf,
} from './routing.plan.ts'
import { isRange, rangeText, sharePorts } from './translations/ranges.rules.ts'
import { isRouted, routedAddressesOf } from './translations/routed.rules.ts'
import { tunnelledBy } from './vpn/vpn.plan.ts'

/** What routers do with a new connection, for traces. Pure. */

/** No router forwards these addresses (RFC 3927). */
export const LINK_LOCAL4 = '169.254.0.0/16'

export interface Side {
  readonly networkId: string | undefined
  readonly address: string | undefined
}

export interface Hop extends Pick<NetworkTraceStep, 'title' | 'verdict' | 'text'> {
  /** The address that the source has from here on, if the router translates it. */
  readonly source?: string | undefined
  /** The connection leaves for the physical network, by IPv4. */
  readonly isOutbound?: boolean
  /** The host whose gateway it passes. */
  readonly via?: string | undefined
}

/** A connection to an address of a router. */
export interface Arrival extends Hop {
  readonly target?: Endpoint | undefined
  readonly targetPort?: number
  /** It is translated at the adapter of its source, and takes no uplink. */
  readonly isDirect?: boolean
  /** It is to a range of ports, for which security groups also apply when a VM calls itself. */
  readonly isRange?: boolean
}

const hop = ({ name }: PlannedRouter, verdict: Hop['verdict'], text: string): Hop => ({
  title: `Router ${name}`,
  verdict,
  text,
})
const uplinkDown = (router: PlannedRouter) => hop(router, 'blocked', 'No host carries its uplink.')

const isBehind = (router: PlannedRouter, { networkId, address = '' }: Side) =>
  networkId === undefined
    ? subnetsOf(router).some(subnet => isInCidr(address, subnet))
    : router.networks.some(({ id }) => id === networkId)

/** Undefined unless this side is reached through the router's VPN. */
function vpnHop(router: PlannedRouter, { networkId, address }: Side): Hop | undefined {
  const { vpn, uplink } = router
  const has = (subnet: string) => networkId === undefined && address !== undefined && isInCidr(address, subnet)
  if (vpn === undefined || !tunnelledBy(vpn).some(has)) return undefined
  if (!uplink?.isUp) return uplinkDown(router)
  const title = `VPN ${vpn.name}`
  if (vpn.isRunning === false) return { title, verdict: 'blocked', text: 'It is not running.' }
  const peer = vpn.peers.find(each => [each.address, ...each.subnets].some(has))
  if (peer === undefined) return { title, verdict: 'blocked', text: `No peer has the address ${address}.` }
  if (!peer.connected) return { title, verdict: 'blocked', text: `${peer.name} is not connected.` }
  const text = `${peer.name} is connected. Its own routes and firewall are not checked.`
  return { title, verdict: 'passes', text, via: uplink.hostId }
}

/** Undefined unless one of the ends is behind a router. With two routers, the first that blocks it. */
function ipv6Hop(routers: readonly PlannedRouter[], from: Side, to: Side): Hop | undefined {
  const hops = routers.flatMap(router => {
    const subnets = subnets6Of(router.networks)
    const isInSubnets = ({ address = '' }: Side) => subnets.some(subnet => isInCidr(address, subnet))
    const inside = [from, to].filter(side => isInSubnets(side) || isBehind(router, side))
    if (inside.length === 0) return []
    if (!inside.every(isInSubnets)) return hop(router, 'blocked', 'It only routes the IPv6 subnets of its networks.')
    if (inside.length === 2) return hop(router, 'passes', 'It connects the networks of both ends.')
    if (!router.uplink?.ipv6) return hop(router, 'blocked', 'It has no uplink with an IPv6 address.')
    if (!router.uplink.isUp) return uplinkDown(router)
    const text = 'It is routed through the uplink. Your routers and firewalls are not checked.'
    return { ...hop(router, 'passes', text), via: router.uplink.hostId }
  })
  return hops.find(({ verdict }) => verdict === 'blocked') ?? hops[0]
}

/** Undefined when no router decides: the source has none, or leaves through its host. */
export function departureOf(routers: readonly PlannedRouter[], from: Side, to: Side): Hop | undefined {
  if (versionOf(to.address ?? from.address ?? '') === 6) return ipv6Hop(routers, from, to)
  const router = routers.find(each => isBehind(each, from))
  if (router === undefined) return routers.flatMap(each => (isBehind(each, to) && vpnHop(each, from)) || [])[0]
  const tunnel = vpnHop(router, to)
  if (tunnel) return tunnel
  const { address = '' } = to
  const matches = ({ destination }: { destination: string }) => address !== '' && isInCidr(address, destination)
  const route = router.routes.find(matches)
  if (route?.target) return hop(router, 'passes', `Its route to ${route.destination} leads to ${route.target.vmName}.`)
  if (route) return hop(router, 'blocked', `No VM has ${route.nextHop}, the next hop to ${route.destination}.`)
  if (isBehind(router, to)) return hop(router, 'passes', 'It connects the networks of both ends.')
  if (matches({ destination: LINK_LOCAL4 })) return hop(router, 'blocked', 'It does not forward link-local addresses.')
  const { uplink, floatingIps, uplinkRoutes } = router
  if (uplink === undefined) return undefined
  if (!uplink.isUp) return uplinkDown(router)
  const floating = floatingIps.find(({ target }) => target && target.address === from.address)
  const returns = address === externalAddressOf(uplink) || floatingIps.some(each => each.address === address)
  const source = floating?.address ?? (isRouted(router) && !returns ? undefined : externalAddressOf(uplink))
  const via = uplinkRoutes.find(matches)?.nextHop
  const text = `It leaves by the uplink ${source ? `as ${source}` : 'without NAT'}${via ? `, via ${via}` : ''}. Your routers and firewalls are not checked.`
  return { ...hop(router, 'passes', text), source, isOutbound: true, via: uplink.hostId }
}

/** For a connection from the physical network. Undefined unless its destination is behind an uplink without NAT. */
export function entryOf(routers: readonly PlannedRouter[], to: Side): Hop | undefined {
  const [router, { address }] = [routers.find(each => isRouted(each) && isBehind(each, to)), to]
  if (router?.uplink === undefined || address === undefined || versionOf(address) === 6) return undefined
  if (!router.uplink.isUp) return uplinkDown(router)
  if (!routedAddressesOf(router).some(each => isInCidr(address, each)))
    return hop(router, 'blocked', `Its uplink only lets connections to VMs in, and none has ${address}.`)
  const text = `It enters by the uplink without NAT, if your routers send it to ${externalAddressOf(router.uplink)}. That is not checked.`
  return { ...hop(router, 'passes', text), via: router.uplink.hostId }
}

function translationOf(router: PlannedRouter, address: string, { protocol, port }: Packet): Arrival | Arrival[] {
  const leads = (what: string, target: Endpoint | undefined, note = ''): Arrival =>
    target === undefined
      ? hop(router, 'blocked', `${what} leads to no VM.`)
      : { ...hop(router, 'passes', `${what} leads to ${target.vmName}${note}.`), target }
  const floating = router.floatingIps.find(each => each.address === address)
  if (floating) return leads(`The floating IP ${address}`, floating.target)

  const isWanted = (each: Packet) => each.protocol === protocol && each.port === port
  const balancers = router.loadBalancers.filter(each => each.address === address)
  const balancer = balancers.find(isWanted)
  if (balancer) {
    const { name, targetPort } = balancer
    const serving = servingOf(balancer)
    const doubt = hop(router, 'unknown', `No backend of the load balancer ${name} is healthy.`)
    const choice = balancer.sessionAffinity ? ", chosen by the client's address" : ''
    const more = serving.length > 1 ? `, as one of ${serving.length} healthy backends${choice}` : ''
    return (serving.length > 0 ? serving : [undefined]).map(backend => ({
      ...leads(`The load balancer ${name}`, backend, ` on port ${targetPort}${more}`),
      ...(backend?.healthy === false && doubt),
      targetPort,
    }))
  }
  const isOwn = router.uplink !== undefined && externalAddressOf(router.uplink) === address
  const forward = isOwn
    ? router.portForwards.find(each => each.protocol === protocol && sharePorts(each, { port: port ?? 0 }))
    : undefined
  if (forward && isRange(forward))
    return { ...leads(`The forward of ports ${rangeText(forward)}`, forward.target), isRange: true }
  if (forward) {
    const { target, targetPort } = forward
    return { ...leads('A port forward', target, ` on port ${targetPort}`), targetPort }
  }
  if (isOwn && protocol === 'icmp') return hop(router, 'passes', 'It responds to pings itself.')
  if (isOwn && router.vpn?.isRunning && isWanted({ protocol: 'udp', port: router.vpn.port }))
    return hop(router, 'passes', `The VPN ${router.vpn.name} listens on this port.`)
  if (!isOwn && balancers.length === 0) return []
  const service = [protocol.toUpperCase(), port].filter(Boolean).join(' ')
  return hop(router, 'blocked', `${address} has no port forward or load balancer for ${service}.`)
}

/** One for each VM that it can lead to. None unless `address` is a router's: its own, a floating one, or a load balancer's. */
export const arrivalsAt = (routers: readonly PlannedRouter[], from: Side, address: string, packet: Packet): Arrival[] =>
  routers.flatMap(router =>
    [translationOf(router, address, packet)].flat().map((arrival): Arrival => {
      const isInternal = networkWith(router.networks, address) !== undefined
      if (isBehind(router, from) && (isInternal || arrival.targetPort)) return { ...arrival, isDirect: true }
      const tunnel = vpnHop(router, from)
      if (tunnel && !isInternal) return hop(router, 'blocked', 'Peers of its VPN do not reach its external addresses.')
      if (tunnel) return tunnel.verdict === 'passes' ? { ...arrival, isDirect: true, via: tunnel.via } : tunnel
      if (isInternal) return hop(router, 'blocked', `${address} can only be reached from its networks.`)
      return router.uplink?.isUp ? { ...arrival, via: router.uplink.hostId } : uplinkDown(router)
    }),
  )
