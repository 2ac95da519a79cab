import { ApiError } from '../../core/api/errors.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { arrivalOf, departureOf, type Hop } from '../routers/path.rules.ts'
import type { PlannedRouter } from '../routers/routing.plan.ts'
import { isSameVlans } from '../vlan.rules.ts'
import type { NetworkAdapter } from './adapter.schema.ts'
import { isInCidr, versionOf } from './address.rules.ts'
import type { Group } from './membership.rules.ts'
import type { NetworkTrace, NetworkTraceQuery, NetworkTraceStep } from './trace.schema.ts'
import { filterStep, type Peer } from './verdict.rules.ts'

/** The path of a new connection between two ends. Pure. */

export interface TracedNetwork {
  readonly id: string
  readonly name: string
  readonly config: NetworkConfig
  /** Null while it works. */
  readonly problem: string | null
}

export interface Scene {
  readonly adapters: readonly NetworkAdapter[]
  readonly networks: readonly TracedNetwork[]
  readonly groups: readonly Group[]
  readonly routers: readonly PlannedRouter[]
  /** Addresses of the hosts of a cluster and of its storage servers, which guests behind a host do not reach. */
  readonly infrastructure: { readonly members: readonly string[]; readonly storage: readonly string[] }
}

interface End {
  readonly adapter: NetworkAdapter | undefined
  readonly network: TracedNetwork | undefined
  readonly address: string | undefined
}

const DNS_PORT = 53

const invalid = (field: string, message: string) =>
  new ApiError('invalid_request', message, { details: { [field]: message } })

const step = (title: string, verdict: NetworkTraceStep['verdict'], text: string): NetworkTraceStep => ({
  title,
  verdict,
  text,
  securityGroupId: null,
  ruleId: null,
})

function endOf({ adapters, networks }: Scene, side: 'from' | 'to', query: NetworkTraceQuery): End {
  const [id, address] = [query[`${side}Adapter`], query[`${side}Address`]]
  if (id === undefined && address === undefined) throw invalid(`${side}Address`, 'Choose a VM, or enter an address.')
  const found = adapters.filter(each => (id === undefined ? each.addresses.includes(address ?? '') : each.id === id))
  if (id !== undefined && found.length === 0)
    throw invalid(`${side}Adapter`, `There is no network adapter with the id ${id}.`)
  const adapter = found.length === 1 ? found[0] : undefined
  const version = versionOf(query.fromAddress ?? query.toAddress ?? '')
  return {
    adapter,
    network: networks.find(each => each.id === adapter?.networkId),
    address: address ?? adapter?.addresses.find(each => versionOf(each) === version),
  }
}

const subnetOf = ({ network }: End) => (network?.config.type === 'bridged' ? undefined : network?.config.subnet)

function adapterStep({ vmName, running, connected, status, addresses }: NetworkAdapter, { network, address }: End) {
  if (running === null) return step(vmName, 'unknown', 'Its host is not responding.')
  if (!running) return step(vmName, 'blocked', 'It is not running.')
  if (!connected) return step(vmName, 'blocked', 'Its network adapter is disconnected.')
  const isChecked = network?.config.type === 'overlay' || (network?.config.type === 'bridged' && status !== 'open')
  if (isChecked && address !== undefined && addresses.length > 0 && !addresses.includes(address))
    return step(vmName, 'blocked', `Its network adapter can only use ${addresses.join(', ')}, not ${address}.`)
  return step(vmName, 'passes', `It is running, and connected to ${network?.name}${address ? ` as ${address}` : ''}.`)
}

function isSameSegment(from: End, to: End): boolean {
  const [a, b] = [from.network?.config, to.network?.config]
  if (a?.type === 'bridged' && b?.type === 'bridged') return a.uplink === b.uplink && isSameVlans(a, b)
  if (a !== undefined && b !== undefined) return from.network === to.network
  const [subnet, other] = a === undefined ? [subnetOf(to), from.address] : [subnetOf(from), to.address]
  return subnet !== undefined && other !== undefined && isInCidr(other, subnet)
}

const sideOf = ({ network, address }: End) => ({ networkId: network?.id, address })
const hopStep = ({ title, verdict, text }: Hop) => step(title, verdict, text)

const translatedTo = (address: string | undefined): Peer => ({
  address,
  groupIds: [],
  hint: `Behind its ${address === undefined ? 'host' : 'router'}, the source is not recognised as a member.`,
})

/** `translated` is the source as the destination sees it, when that is its host or its router. */
function pathOf(scene: Scene, from: End, to: End, port: number | undefined): [NetworkTraceStep, translated?: Peer] {
  const title = 'Network'
  const unwell = [from, to].find(({ network }) => network?.problem)?.network
  const doubt = ({ name, problem }: TracedNetwork) => step(title, 'unknown', `${name} has a problem: ${problem}`)
  if (isSameSegment(from, to)) {
    if (unwell !== undefined) return [doubt(unwell)]
    const isPhysical = from.network?.config.type === 'bridged' && from.adapter?.hostId !== to.adapter?.hostId
    const note = isPhysical ? ' Their hosts are connected by your switches, which must carry it.' : ''
    return [step(title, 'passes', `Both ends are in ${(from.network ?? to.network)?.name}.${note}`)]
  }
  const closed = (name?: string) =>
    step(title, 'blocked', `${name} is private: it takes no connections from other networks.`)
  const isUnrouted = (end: End) =>
    subnetOf(end) !== undefined &&
    !scene.routers.some(({ networks }) => networks.some(({ id }) => id === end.network?.id))
  // Hosts do not forward IPv6, whatever the router of the other end does.
  const isStranded = versionOf(to.address ?? from.address ?? '') === 6 && [from, to].some(isUnrouted)
  const routed = isStranded ? undefined : departureOf(scene.routers, sideOf(from), sideOf(to))
  if (routed !== undefined && routed.source === undefined) {
    const isDoubtful = unwell !== undefined && routed.verdict === 'passes'
    return [isDoubtful ? doubt(unwell) : hopStep(routed)]
  }
  if (subnetOf(to) !== undefined) return [closed(to.network?.name)]
  if (routed !== undefined) return [hopStep(routed), translatedTo(routed.source)]
  if (subnetOf(from) === undefined)
    return [step(title, 'passes', 'It crosses your physical network, whose routers and firewalls are not checked.')]

  const { address = '' } = to
  const refused = (what: string) => step(title, 'blocked', `VMs in ${from.network?.name} cannot reach ${what}.`)
  if (versionOf(address) === 6) return [refused('other networks by IPv6')]
  const other = scene.networks.find(
    ({ config }) => config.type === 'overlay' && address && isInCidr(address, config.subnet),
  )
  if (other !== undefined && to.adapter === undefined) return [closed(other.name)]
  if (scene.infrastructure.members.includes(address)) return [refused('the hosts of the cluster')]
  if (scene.infrastructure.storage.includes(address) && port !== DNS_PORT) return [refused('storage servers')]
  const text = `It leaves ${from.network?.name} with the address of the host. Your routers and firewalls are not checked.`
  return [step(title, 'passes', text), translatedTo(undefined)]
}

function peerOf({ adapters, networks }: Scene, { adapter, address }: End, seenBy: NetworkAdapter): Peer {
  const isNat = ({ networkId }: NetworkAdapter) => networks.find(({ id }) => id === networkId)?.config.type === 'nat'
  const owners = adapters.filter(
    each => each.addresses.includes(address ?? '') && (each.hostId === seenBy.hostId || !isNat(each)),
  )
  const isUnrecognised = adapter !== undefined && adapter.securityGroupIds.length > 0 && !owners.includes(adapter)
  return {
    address,
    groupIds: owners.flatMap(({ securityGroupIds }) => securityGroupIds),
    hint: isUnrecognised
      ? `Rules recognise ${adapter.vmName} as a member only by the addresses declared for its network adapter.`
      : undefined,
  }
}

/** `asked` is the destination in the query, and `to` the one that a router translates it to. */
function endsOf(scene: Scene, query: NetworkTraceQuery) {
  const packet = { protocol: query.protocol, port: query.protocol === 'icmp' ? undefined : query.port }
  if (packet.protocol !== 'icmp' && packet.port === undefined) throw invalid('port', 'Enter a port.')
  const [from, asked] = [endOf(scene, 'from', query), endOf(scene, 'to', query)]
  const arrival = asked.adapter ? undefined : arrivalOf(scene.routers, sideOf(from), asked.address ?? '', packet)
  if (from.adapter === asked.adapter && arrival === undefined)
    throw invalid('toAdapter', from.adapter ? 'Choose two different ends.' : 'At least one end must be a VM.')
  if (from.address && asked.address && versionOf(from.address) !== versionOf(asked.address))
    throw invalid('toAddress', 'Use IPv4 or IPv6 for both ends.')
  const target = arrival?.target
  const to = target ? endOf(scene, 'to', { ...query, toAdapter: target.adapterId, toAddress: target.address }) : asked
  return { packet, from, asked, arrival, to }
}

/** The ids of the adapters whose state a trace depends on. */
export function tracedAdapters(scene: Scene, query: NetworkTraceQuery): string[] {
  const { from, to } = endsOf(scene, query)
  return [from, to].flatMap(({ adapter }) => adapter?.id ?? [])
}

export function trace(scene: Scene, query: NetworkTraceQuery): NetworkTrace {
  const { packet, from, asked, arrival, to } = endsOf(scene, query)
  const { groups } = scene
  const delivered = { ...packet, port: arrival?.targetPort ?? packet.port }
  const [path, translated] = arrival?.isDirect ? [] : pathOf(scene, from, asked, packet.port)
  const steps: NetworkTraceStep[] = []
  if (from.adapter !== undefined) {
    const [end, sent] = arrival?.isDirect ? [to, delivered] : [asked, packet]
    const peer = peerOf(scene, end, from.adapter)
    steps.push(adapterStep(from.adapter, from), filterStep(from.adapter, 'outbound', { groups, packet: sent, peer }))
  }
  if (path !== undefined) steps.push(path)
  if (arrival !== undefined) steps.push(hopStep(arrival))
  if (to.adapter !== undefined) {
    const peer = translated ?? peerOf(scene, from, to.adapter)
    steps.push(filterStep(to.adapter, 'inbound', { groups, packet: delivered, peer }), adapterStep(to.adapter, to))
  }
  const has = (verdict: NetworkTrace['verdict']) => steps.some(each => each.verdict === verdict)
  return { verdict: has('blocked') ? 'blocked' : has('unknown') ? 'unknown' : 'passes', steps }
}
