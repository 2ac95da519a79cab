import { versionOf } from '../../core/lib/ip.ts'
import { type Arrival, arrivalsAt, type Hop } from '../routers/path.rules.ts'
import { externalAddressOf, networkWith } from '../routers/routing.plan.ts'
import { isRouted } from '../routers/translations/routed.rules.ts'
import type { NetworkAdapter } from './adapter.schema.ts'
import { type End, endAt, endsOf, hasAddress, invalid, isStandby, routerOf, type Scene, step } from './ends.rules.ts'
import { hasPorts } from './protocols.rules.ts'
import type { NetworkTrace, NetworkTraceQuery, NetworkTraceStep } from './trace.schema.ts'
import { type Path, pathOf, sideOf, tunnelHop, unroutedHop, vacantHop } from './trace-path.rules.ts'
import { filterStep, type Packet, type Peer } from './verdict.rules.ts'

/** The steps of a new connection between two ends. Pure. */

/** One way that the connection can take. `asked` is the destination in the query, and `to` the one after translation. */
interface Candidate {
  readonly from: End
  readonly asked: End
  readonly arrival?: Arrival
  readonly to: End
}

const hopSteps = (...hops: (Hop | undefined)[]) =>
  hops.flatMap(hop => (hop ? step(hop.title, hop.verdict, hop.text) : []))

function adapterStep(scene: Scene, adapter: NetworkAdapter, { network, address, isForwarded }: End): NetworkTraceStep {
  const { id, vmName, running, connected, status } = adapter
  if (running === null) return step(vmName, 'unknown', 'Its host is not responding.')
  if (!running) return step(vmName, 'blocked', 'It is not running.')
  if (!connected) return step(vmName, 'blocked', 'Its network adapter is disconnected.')
  if (isForwarded) return step(vmName, 'passes', `It is running. Whether it forwards for ${address} is not checked.`)
  if (isStandby(scene, adapter, address))
    return step(vmName, 'blocked', `Another VM has the virtual address ${address} now.`)
  const isUnchecked = status === 'open' || network?.config.type === 'layer2'
  const isOverlay = network?.config.type === 'overlay'
  if (isOverlay && address === undefined) return step(vmName, 'blocked', `It has no such address in ${network.name}.`)
  const addresses = isOverlay ? adapter.addresses : isUnchecked ? [] : [...(scene.declared.get(id) ?? [])]
  if (address !== undefined && (isOverlay || addresses.length > 0) && !hasAddress({ addresses }, address))
    return step(
      vmName,
      'blocked',
      `Its network adapter can only use ${addresses.join(', ') || 'an assigned address'}, not ${address}.`,
    )
  return step(vmName, 'passes', `It is running, and connected to ${network?.name}${address ? ` as ${address}` : ''}.`)
}

function peerOf({ adapters, networks }: Scene, { adapter, address }: End, seenBy: NetworkAdapter): Peer {
  const isNat = ({ networkId }: NetworkAdapter) => networks.find(({ id }) => id === networkId)?.config.type === 'nat'
  const owners = adapters.filter(each => hasAddress(each, address) && (each.hostId === seenBy.hostId || !isNat(each)))
  const isUnrecognised = adapter !== undefined && adapter.securityGroupIds.length > 0 && !owners.includes(adapter)
  return {
    address,
    groupIds: owners.flatMap(({ securityGroupIds }) => securityGroupIds),
    hint: isUnrecognised
      ? `Rules recognise ${adapter.vmName} as a member only by the addresses declared for its network adapter.`
      : undefined,
  }
}

function packetOf({ protocol, port }: NetworkTraceQuery): Packet {
  if (hasPorts(protocol) && port === undefined) throw invalid('port', 'Enter a port.')
  return { protocol, port: hasPorts(protocol) ? port : undefined }
}

/** The translations of routers on the way to the adapter of `to`. From outside, its address may be left out. */
function arrivalsAtAdapter(scene: Scene, from: End, to: End, address: string | undefined, packet: Packet) {
  const at = (each: string) => arrivalsAt(scene.routers, sideOf(from), each, packet)
  const isWanted = ({ target }: Arrival) => target?.adapterId === to.adapter?.id
  if (address !== undefined) {
    const arrivals = at(address)
    if (arrivals.some(isWanted)) return { address, arrivals: arrivals.filter(isWanted) }
    const elsewhere = ({ target, ...arrival }: Arrival): Arrival =>
      target ? { ...arrival, verdict: 'blocked', text: `${arrival.text} That is not ${to.adapter?.vmName}.` } : arrival
    return { address, arrivals: arrivals.slice(0, 1).map(elsewhere) }
  }
  const router = routerOf(scene, to.network)
  if (router?.uplink === undefined || isRouted(router) || router === routerOf(scene, from.network)) return undefined
  if (versionOf(from.address ?? '') === 6) return undefined
  const entries = [...router.floatingIps, ...router.loadBalancers].map(each => each.address)
  return [...entries, externalAddressOf(router.uplink)]
    .filter(each => networkWith(router.networks, each) === undefined)
    .map(each => ({ address: each, arrivals: at(each).filter(isWanted) }))
    .find(({ arrivals }) => arrivals.length > 0)
}

/** There are several when a load balancer has several backends, or adapters share an address. */
function candidatesOf(scene: Scene, query: NetworkTraceQuery): Candidate[] {
  const packet = packetOf(query)
  const { sources, destinations } = endsOf(scene, query)
  const all = sources.flatMap(from =>
    destinations.flatMap((asked): Candidate[] => {
      if (from.address && asked.address && versionOf(from.address) !== versionOf(asked.address))
        throw invalid('toAddress', 'Use IPv4 or IPv6 for both ends.')
      const { address, arrivals = [] } = query.toAdapter
        ? { ...arrivalsAtAdapter(scene, from, asked, query.toAddress, packet) }
        : { address: asked.address, arrivals: arrivalsAt(scene.routers, sideOf(from), asked.address ?? '', packet) }
      const isPointless = from.adapter ? from.adapter === asked.adapter : !from.network && !asked.network
      if (arrivals.length === 0) return isPointless ? [] : [{ from, asked, to: asked }]
      return arrivals.map(arrival => {
        const adapter = scene.adapters.find(({ id }) => id === arrival.target?.adapterId)
        const offered = { address }
        return { from, asked: offered, arrival, to: adapter ? endAt(scene, adapter, arrival.target?.address) : offered }
      })
    }),
  )
  if (all.length > 0) return all
  throw invalid('toAdapter', sources[0]?.adapter ? 'Choose two different ends.' : 'At least one end must be a VM.')
}

/** For a connection that a router returns to the VM that opened it; undefined for any other. */
function hairpinSteps(scene: Scene, { from, arrival, to }: Candidate): NetworkTraceStep[] | undefined {
  const { adapter } = from
  if (adapter === undefined || arrival === undefined || adapter.vmId !== to.adapter?.vmId) return undefined
  const isTarget = from.address === to.address
  if (arrival.isRange || (!isTarget && !arrival.isDirect)) return undefined
  const outcome = isTarget
    ? step(adapter.vmName, 'passes', 'The connection returns to it, which needs no rule of a security group.')
    : step(adapter.vmName, 'blocked', `It can only call its own service from ${to.address}, not from ${from.address}.`)
  return [
    adapterStep(scene, adapter, from),
    ...hopSteps(arrival, tunnelHop(scene, from, to, arrival.via, arrival.via)),
    outcome,
  ]
}

function stepsOf(scene: Scene, packet: Packet, { from, asked, arrival, to }: Candidate): NetworkTraceStep[] {
  const { groups } = scene
  const delivered = { ...packet, port: arrival?.targetPort ?? packet.port }
  const { path, entry, translated }: Path = arrival?.isDirect
    ? { path: unroutedHop(scene, from) }
    : pathOf(scene, from, asked, packet)
  const steps: NetworkTraceStep[] = []
  if (from.adapter === undefined) steps.push(...hopSteps(vacantHop(scene, from, packet)))
  else {
    const [end, sent] = arrival?.isDirect ? [to, delivered] : [asked, packet]
    const peer = peerOf(scene, end, from.adapter)
    steps.push(
      adapterStep(scene, from.adapter, from),
      filterStep(from.adapter, 'outbound', { groups, packet: sent, peer }),
    )
  }
  steps.push(...hopSteps(path, entry, arrival, tunnelHop(scene, from, to, path?.via, (entry ?? arrival)?.via)))
  if (to.adapter === undefined) return [...steps, ...hopSteps(vacantHop(scene, to, packet, from))]
  const peer = translated ?? peerOf(scene, from, to.adapter)
  return [
    ...steps,
    filterStep(to.adapter, 'inbound', { groups, packet: delivered, peer }),
    adapterStep(scene, to.adapter, to),
  ]
}

/** The ids of the adapters whose state a trace depends on. */
export function tracedAdapters(scene: Scene, query: NetworkTraceQuery): string[] {
  const ends = candidatesOf(scene, query).flatMap(({ from, to }) => [from, to])
  return [...new Set(ends.flatMap(({ adapter }) => adapter?.id ?? []))]
}

const WORST_FIRST = ['blocked', 'unknown', 'passes'] as const

export function trace(scene: Scene, query: NetworkTraceQuery): NetworkTrace {
  const results = candidatesOf(scene, query).map(candidate => {
    const steps = hairpinSteps(scene, candidate) ?? stepsOf(scene, packetOf(query), candidate)
    const verdict = WORST_FIRST.find(each => steps.some(one => one.verdict === each)) ?? 'passes'
    return { verdict, steps }
  })
  const worst = results.reduce((a, b) => (WORST_FIRST.indexOf(b.verdict) < WORST_FIRST.indexOf(a.verdict) ? b : a))
  const alike = results.filter(({ verdict }) => verdict === worst.verdict).length
  if (alike === results.length) return worst
  const text = `The connection can take ${results.length} paths, and this result applies to ${alike} of them.`
  return { verdict: 'unknown', steps: [...worst.steps, step('Other VMs', 'unknown', text)] }
}
