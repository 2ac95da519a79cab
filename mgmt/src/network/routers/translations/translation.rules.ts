import { endpointsOf, externalAddressOf, type PlannedRouter } from '../routing.plan.ts'
import { rangeText } from './ranges.rules.ts'
import { isRouted } from './routed.rules.ts'
import { forwardedRangesOf, servicesOf } from './services.rules.ts'

/** Which tracked connections a change of a router makes obsolete (ADR 107). Pure. */

interface Tuple {
  readonly source?: string
  readonly destination?: string
  readonly sourcePort?: number
  readonly port?: number
}

/** Matches tracked connections by the packets in each direction, as they are before translation. */
export interface ConnectionMatch {
  readonly protocol?: 'tcp' | 'udp'
  readonly original: Tuple
  readonly reply: Tuple
}

export interface Translation {
  /** Equal for translations that do the same. */
  readonly key: string
  /** The router whose gateway does it; absent when every host does. */
  readonly gatewayOf?: string
  /** The connections that it translates. They end when it is removed. */
  readonly own: readonly ConnectionMatch[]
  /** The connections that began before this translation existed. They start anew when it is added. */
  readonly missed: readonly ConnectionMatch[]
}

/** A TCP backend that only fails its check stays among these, so that its connections can finish. */
function ofServices(router: PlannedRouter): Translation[] {
  const external = router.uplink && externalAddressOf(router.uplink)
  return servicesOf(router).flatMap(({ protocol, address, port, targetPort, targets, serving }) => {
    const original = { destination: address, port }
    const untranslated = { protocol, original, reply: { source: address } }
    const sentFromPort = { protocol, original: {}, reply: original }
    // A TCP client that gets no response gives up, and tries again from another port.
    const missed = protocol === 'tcp' ? [] : [untranslated, ...(address === external ? [sentFromPort] : [])]
    return (protocol === 'udp' ? serving : targets).map(target => ({
      key: `${protocol} ${address}:${port} to ${target.adapterId} ${target.address}:${targetPort}`,
      own: [{ protocol, original, reply: { source: target.address, sourcePort: targetPort } }],
      missed,
    }))
  })
}

function ofGateway(router: PlannedRouter): Translation[] {
  const { id, uplink, networks, floatingIps } = router
  if (uplink === undefined) return []
  const external = externalAddressOf(uplink)
  const outbound = (source: string, as: string) => ({ original: { source }, reply: { destination: as } })
  const inbound = (destination: string, to: string) => ({ original: { destination }, reply: { source: to } })
  const floating = floatingIps.flatMap(({ address, target }): Translation[] => {
    if (target === undefined) return []
    const own = [inbound(address, target.address), outbound(target.address, address)]
    // The VM's TCP connections still work with the router's address, and will end in time.
    const missed = [inbound(address, address), { protocol: 'udp' as const, ...outbound(target.address, external) }]
    return [{ key: `${address} to ${target.adapterId} ${target.address}`, own, missed }]
  })
  // A flush takes no range of ports, so these also match the VM's connections on other ports.
  const ranges = forwardedRangesOf(router).map(({ protocol, target, ...range }): Translation => {
    const received = { protocol, ...inbound(external, target.address) }
    return {
      key: `${protocol} ${external}:${rangeText(range)} to ${target.adapterId} ${target.address}`,
      own: protocol === 'tcp' ? [received] : [received, { protocol, ...outbound(target.address, external) }],
      missed: protocol === 'tcp' ? [] : [{ protocol, ...inbound(external, external) }],
    }
  })
  // The next VM with the same address must not inherit the connections.
  const adapters = endpointsOf(networks).map(({ adapterId, address }) => ({
    key: `${id} from ${adapterId} ${address}`,
    own: [outbound(address, external)],
    missed: [],
  }))
  const shared = {
    key: `${id} ${isRouted(router) ? 'at' : 'as'} ${external}`,
    own: [{ original: {}, reply: { destination: external } }],
    missed: [],
  }
  return [shared, ...floating, ...ranges, ...adapters].map(each => ({ ...each, gatewayOf: id }))
}

export const translationsOf = (routers: readonly PlannedRouter[]): Translation[] =>
  routers.flatMap(router => [...ofServices(router), ...ofGateway(router)])

/** For a host that has the gateways of the routers `gatewayIds`. */
export function obsoleteConnections(
  before: readonly Translation[],
  after: readonly Translation[],
  gatewayIds: readonly string[],
): ConnectionMatch[] {
  const onlyIn = (translations: readonly Translation[], others: readonly Translation[]) => {
    const keys = new Set(others.map(({ key }) => key))
    return translations.filter(({ key, gatewayOf }) => !keys.has(key) && (!gatewayOf || gatewayIds.includes(gatewayOf)))
  }
  const matches = [
    ...onlyIn(before, after).flatMap(({ own }) => own),
    ...onlyIn(after, before).flatMap(({ missed }) => missed),
  ]
  return [...new Map(matches.map(match => [JSON.stringify(match), match])).values()]
}
