import { ApiError } from '../../core/api/errors.ts'
import { isInCidr, versionOf } from '../../core/lib/ip.ts'
import type { NetworkConfig } from '../network.schema.ts'
import { virtualAddressIn } from '../overlay/virtual/virtual.rules.ts'
import type { PlannedRouter } from '../routers/routing.plan.ts'
import { hasSubnet } from '../type.rules.ts'
import type { NetworkAdapter } from './adapter.schema.ts'
import type { Group } from './membership.rules.ts'
import type { NetworkTraceQuery, NetworkTraceStep } from './trace.schema.ts'

/** Finds the ends of a traced connection. Pure. */

export interface TracedNetwork {
  readonly id: string
  readonly name: string
  readonly config: NetworkConfig
  /** Null while it works. */
  readonly problem: string | null
}

export interface Scene {
  readonly adapters: readonly NetworkAdapter[]
  /** By the id of the adapter. */
  readonly declared: ReadonlyMap<string, readonly string[] | undefined>
  readonly networks: readonly TracedNetwork[]
  readonly groups: readonly Group[]
  readonly routers: readonly PlannedRouter[]
  /** Addresses of the hosts and of their storage servers, which guests behind a host do not reach. */
  readonly infrastructure: { readonly members: readonly string[]; readonly storage: readonly string[] }
  /** The subnets that hosts reach through host networks, and do not forward to. */
  readonly hostSubnets: readonly string[]
  /** Whether the project of an adapter must not reach this address through the host. */
  isOutOfReach(adapterId: string, address: string, isDns: boolean): boolean
  /** Whether the tunnel between two hosts is known to be down. */
  isCutOff(hostId: string, otherId: string): boolean
}

export interface End {
  readonly adapter?: NetworkAdapter | undefined
  /** Without an adapter, the private network that the address is in. */
  readonly network?: TracedNetwork | undefined
  readonly address: string | undefined
  /** The address is behind the adapter, which is the next hop of a static route. */
  readonly isForwarded?: boolean
}

export const invalid = (field: string, message: string) =>
  new ApiError('invalid_request', message, { details: { issues: [{ in: 'querystring', path: field, message }] } })

export const step = (title: string, verdict: NetworkTraceStep['verdict'], text: string): NetworkTraceStep => ({
  title,
  verdict,
  text,
  securityGroupId: null,
  ruleId: null,
})

export const hasAddress = ({ addresses }: Pick<NetworkAdapter, 'addresses'>, address: string | undefined): boolean =>
  address !== undefined && addresses.some(each => isInCidr(address, each))

/** False for a bridged or layer-2 network, whose subnets are not known. */
export function isInNetwork(address: string | undefined, network: TracedNetwork | undefined): boolean {
  if (address === undefined || network === undefined || !hasSubnet(network.config)) return false
  const { config } = network
  return [config.subnet, config.type === 'overlay' && config.subnet6].some(each => each && isInCidr(address, each))
}

export const routerOf = ({ routers }: Scene, network: TracedNetwork | undefined) =>
  routers.find(({ networks }) => networks.some(({ id }) => id === network?.id))

const nextHopTo = (address: string | undefined, router: PlannedRouter | undefined) =>
  address === undefined ? undefined : router?.routes.find(({ destination }) => isInCidr(address, destination))?.target

export function endAt(scene: Scene, adapter: NetworkAdapter, address: string | undefined): End {
  const network = scene.networks.find(({ id }) => id === adapter.networkId)
  return {
    adapter,
    network,
    address,
    isForwarded: nextHopTo(address, routerOf(scene, network))?.adapterId === adapter.id,
  }
}

/** Undefined unless a router follows this address in the network of the adapter. */
export const virtualAddressOf = ({ routers }: Scene, { networkId }: NetworkAdapter, address: string | undefined) =>
  virtualAddressIn(
    routers.flatMap(({ networks }) => networks.filter(({ id }) => id === networkId)),
    address,
  )

/** Whether another adapter has this virtual address now. */
export const isStandby = (scene: Scene, adapter: NetworkAdapter, address: string | undefined): boolean =>
  (virtualAddressOf(scene, adapter, address)?.holderId ?? adapter.id) !== adapter.id

/** Several adapters can share a declared address. Subnets can repeat, so `near` is the network of the other end. */
function endsWith(scene: Scene, address: string, near: TracedNetwork | undefined, mayBeAnywhere: boolean): End[] {
  const nextHopIn = (routers: readonly (PlannedRouter | undefined)[]) => {
    const [nextHop] = routers.flatMap(router => nextHopTo(address, router) ?? [])
    return scene.adapters.filter(({ id }) => id === nextHop?.adapterId)
  }
  const owners = scene.adapters.filter(each => hasAddress(each, address) && !isStandby(scene, each, address))
  const neighbours = owners.filter(({ networkId }) => networkId === near?.id)
  const isLocal = isInNetwork(address, near)
  const candidates = [
    nextHopIn([routerOf(scene, near)]),
    neighbours,
    isLocal ? [] : owners,
    mayBeAnywhere ? nextHopIn(scene.routers) : [],
  ]
  const found = candidates.find(({ length }) => length > 0)
  if (found) return found.map(adapter => endAt(scene, adapter, address))
  const overlay = scene.networks.find(each => each.config.type === 'overlay' && isInNetwork(address, each))
  return [{ network: isLocal ? near : overlay, address }]
}

/** Each list has at least one end. */
export function endsOf(scene: Scene, query: NetworkTraceQuery): { sources: End[]; destinations: End[] } {
  const version = versionOf(query.fromAddress ?? query.toAddress ?? '')
  const find = (side: 'from' | 'to', near?: TracedNetwork): End[] => {
    const [id, address] = [query[`${side}Adapter`], query[`${side}Address`]]
    if (id === undefined) {
      if (address === undefined) throw invalid(`${side}Address`, 'Choose a VM, or enter an address.')
      return endsWith(scene, address, near, side === 'from' || near === undefined)
    }
    const adapter = scene.adapters.find(each => each.id === id)
    if (adapter === undefined) throw invalid(`${side}Adapter`, `There is no network adapter with the id ${id}.`)
    const own = adapter.addresses.find(each => versionOf(each) === version && !each.includes('/'))
    return [endAt(scene, adapter, address ?? own)]
  }
  const sources = find('from', find('to')[0]?.network)
  return { sources, destinations: find('to', sources[0]?.network) }
}
