import { type InProject, inProjectOf } from '../../core/api/project-id.ts'
import { formatAddress, isAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { type Addressing, gatewayOf } from '../nat.rules.ts'

/** Names and numbers of overlay networks, which every host derives without coordination. Pure. */

/** The bridge of OVN, to which network adapters in overlay networks and those in security groups are connected. */
export const INTEGRATION_BRIDGE = 'br-int'
/** WireGuard between the hosts. */
export const MESH = 'lqx-mesh'
export const MESH_PORT = 51_820
/** Of Geneve. */
export const TUNNEL_PORT = 6081

/** A private prefix (RFC 4193) that only exists between the hosts. */
const MESH_PREFIX = 'fd6c:7178'
const MESH_DIGITS = 24

/** The address of a host in the mesh, from its id. */
export const meshAddressOf = (hostId: string): string =>
  [MESH_PREFIX, ...(hostId.replaceAll('-', '').slice(-MESH_DIGITS).match(/.{4}/g) ?? [])].join(':')

/** OVN reserves higher numbers. */
const KEYS = 16_000_000

/** The tunnel key of a network. The end of its id is random, so collisions are very rare. */
export const tunnelKeyOf = (networkId: string): number =>
  (Number.parseInt(networkId.replaceAll('-', '').slice(-12), 16) % KEYS) + 1

export const addressAt = (subnet: string, number: number): string => formatAddress(parseSubnet(subnet).first + number)

/** Outside of the subnet, it is a number that no adapter can have. */
export const numberAt = (subnet: string, address: string): number =>
  isAddress(address) ? parseAddress(address) - parseSubnet(subnet).first : -1

export const gatewayNumberOf = (network: Addressing): number => numberAt(network.subnet, gatewayOf(network))

/** The lowest number that neither the gateway nor an adapter has; undefined when the subnet is full. */
export function freeNumber(subnet: string, taken: ReadonlySet<number>, gateway?: string): number | undefined {
  const [{ first, last }, ofGateway] = [parseSubnet(subnet), gatewayNumberOf({ subnet, gateway })]
  for (let number = 1; number < last - first; number++) if (number !== ofGateway && !taken.has(number)) return number
  return undefined
}

/** An address that a network adapter has: `number` counts from the beginning of the subnet. */
export interface Assignment {
  readonly networkId: string
  readonly number: number
  readonly mac: string
  readonly revision: number
}

/** A network adapter of a VM on any host. */
export interface Adapter {
  readonly id: string
  readonly mac: string
  readonly networkId: string
  readonly vmName: string
  readonly hostId: string
  /** The host that its VM is being live-migrated to. */
  readonly targetHostId?: string | undefined
  /** The addresses and subnets that a user has declared. */
  readonly addresses?: readonly string[] | undefined
  /** Declared ones that belong to something else, and so do not count. */
  readonly ignored?: readonly { address: string; owner: string }[]
  /** The one that it is to be assigned. */
  readonly fixedAddress?: string | undefined
}

export const placeOf = ({ networkId, mac }: Pick<Adapter, 'networkId' | 'mac'>): string => `${networkId} ${mac}`

/** Whether an adapter can have this address. */
export function isAssignable(network: Addressing, address: string): boolean {
  const [{ first, last }, number] = [parseSubnet(network.subnet), numberAt(network.subnet, address)]
  return number > 0 && number < last - first && address !== gatewayOf(network)
}

/** The addresses that a user has entered for an adapter. */
export const claimsOf = ({ addresses = [], fixedAddress }: Pick<Adapter, 'addresses' | 'fixedAddress'>): string[] =>
  addresses.concat(fixedAddress ?? [])

type Subnets = readonly (Addressing & { id: string })[]

/** By `placeOf`. A restored VM may have a fixed address of another subnet, which is ignored. */
function fixedNumbersOf(networks: Subnets, adapters: readonly Adapter[]): Map<string, number> {
  const fixed = new Map<string, number>()
  for (const adapter of adapters) {
    const { fixedAddress, networkId } = adapter
    const network = fixedAddress && networks.find(({ id }) => id === networkId)
    if (network && isAssignable(network, fixedAddress))
      fixed.set(placeOf(adapter), numberAt(network.subnet, fixedAddress))
  }
  return fixed
}

/** The number of each adapter. If one got two, all hosts use the fixed one, or else the lower. */
export function numbersOf(
  assignments: readonly Assignment[],
  fixed?: ReadonlyMap<string, number>,
): Map<string, number> {
  const numbers = new Map<string, number>()
  for (const each of assignments) {
    const known = numbers.get(placeOf(each))
    if (known === undefined || each.number < known) numbers.set(placeOf(each), each.number)
  }
  for (const each of assignments) if (fixed?.get(placeOf(each)) === each.number) numbers.set(placeOf(each), each.number)
  return numbers
}

/** Networks with those of their adapters that have an address. */
export function withPorts<C extends Addressing, A extends Adapter>(
  networks: readonly (InProject & { id: string; config: C })[],
  adapters: readonly A[],
  assignments: readonly Assignment[],
) {
  const subnets = networks.map(({ id, config: { subnet, gateway } }) => ({ id, subnet, gateway }))
  const numbers = numbersOf(assignments, fixedNumbersOf(subnets, adapters))
  return networks.map(({ id, projectId, config }) => {
    const own = adapters.filter(({ networkId }) => networkId === id)
    const ports = own.flatMap(adapter => {
      const number = numbers.get(placeOf(adapter))
      return number === undefined ? [] : [{ ...adapter, number }]
    })
    return { id, ...inProjectOf({ projectId }), config, ports }
  })
}

/** The numbers that an address or a subnet has within `subnet`. */
export function numbersIn(subnet: string, claim: string, limit = Number.POSITIVE_INFINITY): number[] {
  if (claim.includes(':')) return []
  const [outer, inner] = [parseSubnet(subnet), parseSubnet(claim)]
  const [first, last] = [Math.max(outer.first, inner.first), Math.min(outer.last, inner.last)]
  return Array.from(
    { length: Math.min(limit, Math.max(0, last - first + 1)) },
    (_, index) => first - outer.first + index,
  )
}

export interface Reservations {
  /** No adapter gets these. */
  readonly reserved?: readonly string[]
  /** An adapter only gets these as its fixed address. */
  readonly withheld?: readonly string[]
  /** Settings refer to these. Once assigned, they are not released, lest the next adapter inherit what was meant for another. */
  readonly referenced?: readonly string[]
}

/**
 * Assigns addresses to the adapters of this host that have none, or whose fixed one is free, and releases those that no
 * adapter has. Adapters in other networks are ignored.
 */
export function planAssignments(
  networks: Subnets,
  adapters: readonly Adapter[],
  assignments: readonly Assignment[],
  isOwn: (adapter: Adapter) => boolean,
  { reserved = [], withheld = [], referenced = [] }: Reservations = {},
): { assign: Omit<Assignment, 'revision'>[]; release: Assignment[]; full: string[] } {
  const fixed = fixedNumbersOf(networks, adapters)
  const numbers = numbersOf(assignments, fixed)
  const used = new Set(adapters.map(placeOf))
  const isCurrent = (each: Assignment) => used.has(placeOf(each)) && numbers.get(placeOf(each)) === each.number
  const assign: Omit<Assignment, 'revision'>[] = []
  const full: string[] = []
  for (const { id, subnet, gateway } of networks) {
    const taken = new Set(assignments.filter(({ networkId }) => networkId === id).map(({ number }) => number))
    for (const address of reserved) taken.add(numberAt(subnet, address))
    const inNetwork = adapters.filter(({ networkId }) => networkId === id)
    const waiting: Adapter[] = []
    for (const adapter of inNetwork.filter(isOwn)) {
      const number = fixed.get(placeOf(adapter))
      if (number !== undefined && !taken.has(number)) {
        taken.add(number)
        assign.push({ networkId: id, number, mac: adapter.mac })
      } else if (!numbers.has(placeOf(adapter))) waiting.push(adapter)
    }
    for (const claim of [...withheld, ...inNetwork.flatMap(claimsOf)])
      for (const number of numbersIn(subnet, claim)) taken.add(number)
    for (const adapter of waiting) {
      const number = freeNumber(subnet, taken, gateway)
      if (number === undefined) {
        full.push(id)
        break
      }
      taken.add(number)
      assign.push({ networkId: id, number, mac: adapter.mac })
    }
  }
  const isKept = ({ networkId, number }: Assignment) => {
    const subnet = networks.find(({ id }) => id === networkId)?.subnet
    const address = subnet && addressAt(subnet, number)
    const isWanted = adapters.some(each => each.networkId === networkId && each.fixedAddress === address)
    return address !== undefined && referenced.includes(address) && !isWanted
  }
  return { assign, release: assignments.filter(each => !isCurrent(each) && !isKept(each)), full }
}
