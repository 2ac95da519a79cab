import { isAddress, isInCidr, isUnicast, normalAddress, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { AdapterNetwork } from '../../model/guest/networks.rules.ts'
import { isSameSegment, ofInfrastructure, segmentOf } from '../isolation/ports/owners.rules.ts'
import type { Scene, SceneAdapter, SceneNetwork } from '../isolation/scene.rules.ts'
import { natOf } from '../nat.rules.ts'
import { withoutLength } from '../overlay/ipv6/ipv6.rules.ts'
import { isAssignable } from '../overlay/overlay.rules.ts'

/** Compares the static addresses of an adapter with its network, and with all addresses that are known there. Pure. */

export interface StaticClaim extends Pick<SceneAdapter, 'networkId' | 'mac' | 'projectId' | 'declared'> {
  network: NonNullable<AdapterNetwork>
  fixedAddress?: string | undefined
  /** A disconnected adapter, or that of a template, is in nobody's way. */
  isInUse: boolean
}

export type Book = Pick<Scene, 'networks' | 'adapters' | 'vms' | 'routers' | 'members' | 'interfaces'>

export const addressesIn = ({ network }: Pick<StaticClaim, 'network'>): string[] =>
  network.addresses.flatMap(each => normalAddress(withoutLength(each)) ?? [])

const isDeclared = ({ declared }: StaticClaim, address: string) => declared.some(each => isInCidr(address, each))

/** The IPv4 addresses that the network has to know about. */
export const undeclared = (claim: StaticClaim): string[] =>
  addressesIn(claim).filter(address => isAddress(address) && !isDeclared(claim, address))

function isOfSubnetItself(withLength: string): boolean {
  const address = withoutLength(withLength)
  if (!isAddress(address)) return false
  const { first, last, prefix } = parseSubnet(withLength)
  return prefix < 31 && [first, last].includes(parseAddress(address))
}

/** Why the guest would be cut off with these addresses. */
export function whyUnusable(claim: StaticClaim, network: SceneNetwork | undefined): string | undefined {
  const { addresses, gateways } = claim.network
  const noHost = addresses.find(each => !isUnicast(withoutLength(each)) || isOfSubnetItself(each))
  if (noHost !== undefined) return `${noHost} is not the address of a host.`
  const own = addressesIn(claim).find(address => gateways.some(gateway => normalAddress(gateway) === address))
  if (own !== undefined) return `${own} is also the gateway.`
  const nat = network && natOf(network.config)
  if (nat === undefined) return undefined
  const outside = undeclared(claim).find(address => !isAssignable(nat, address))
  if (outside !== undefined) return `${outside} cannot be used in this network. Enter a host address in ${nat.subnet}.`
  if (network?.config.type !== 'overlay') return undefined
  const [first] = undeclared(claim)
  const further = undeclared(claim).find(address => address !== (claim.fixedAddress ?? first))
  return (
    further &&
    `The overlay network would not deliver ${further} to this adapter. Declare it as one of its allowed addresses first.`
  )
}

/** Who else has one of these addresses, as a sentence. */
export function whyTaken(book: Book, claim: StaticClaim): string | undefined {
  const segments = new Map(book.networks.map(each => [each.id, segmentOf(each)]))
  const segment = segments.get(claim.networkId)
  if (segment === undefined || !claim.isInUse) return undefined
  const neighbours = book.adapters.filter(({ networkId, mac, isConnected }) => {
    const other = segments.get(networkId)
    return mac !== claim.mac && isConnected && other !== undefined && isSameSegment(segment, other)
  })
  for (const address of addressesIn(claim)) {
    if (ofInfrastructure(book).some(each => each.address === address && isSameSegment(each, segment)))
      return `The address ${address} belongs to a host or a router.`
    // The adapters of a project may share an address that they all declare.
    const mayShare = ({ projectId }: SceneAdapter) => projectId === claim.projectId && isDeclared(claim, address)
    const holder = neighbours.find(each =>
      [each.configured, each.leased, mayShare(each) ? [] : each.declared].some(own => own.includes(address)),
    )
    if (holder === undefined) continue
    const name = holder.projectId === claim.projectId ? `"${book.vms.get(holder.vmId)?.name}"` : 'another project'
    return `The address ${address} belongs to ${name}.`
  }
  return undefined
}

export interface Reservation {
  mac: string
  address: string
}

/** The static addresses that the DHCP server of a NAT network must give to no other adapter. */
export function reservationsIn({ adapters }: Pick<Book, 'adapters'>, { id, config }: SceneNetwork): Reservation[] {
  if (config.type !== 'nat') return []
  const all = adapters
    .filter(({ networkId, isConnected }) => networkId === id && isConnected)
    .flatMap(({ mac, configured }) =>
      configured.flatMap(address => (isAssignable(config, address) ? { mac, address } : [])),
    )
  // dnsmasq rejects an address that is listed twice.
  return [...new Map(all.map(each => [each.address, each])).values()]
}
