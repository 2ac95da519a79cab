import { ApiError } from '../../core/api/errors.ts'
import {
  contains,
  formatAddress,
  isInCidr,
  isSubnet,
  normalCidr,
  parseAddress,
  parseSubnet,
  versionOf,
} from '../../core/lib/ip.ts'
import type { AdapterNetwork as Network } from '../../model/guest/networks.rules.ts'
import type { VmClone } from '../../model/vms/vm.schema.ts'

/** Addresses of clones. Pure, and shared with the UI. */

const hostPart = (address: string): string => address.split('/', 1)[0] ?? ''

/**
 * `count` consecutive addresses, such as `192.0.2.10/24` and `192.0.2.11/24`. Undefined when the subnet does not have
 * that many, or when several are requested for an IPv6 address.
 */
export function consecutiveAddresses(first: string, count: number): string[] | undefined {
  if (count === 1) return [first]
  if (!isSubnet(first)) return undefined
  const [subnet, begin] = [parseSubnet(first), parseAddress(hostPart(first))]
  // The last address of a subnet is for broadcasts.
  if (!contains(subnet, begin + count)) return undefined
  return Array.from({ length: count }, (_, index) => `${formatAddress(begin + index)}/${subnet.prefix}`)
}

type Routing = Pick<NonNullable<Network>, 'gateways' | 'nameServers'>

export interface SourceAdapter {
  network: Network
  /** What its network tells guests by DHCP, if this installation manages that. */
  routing?: Routing | undefined
}

type Wanted = Pick<VmClone, 'addresses' | 'otherAddresses' | 'gateways' | 'nameServers' | 'count'>

export const addressField = (adapter: number): string => (adapter === 0 ? 'addresses' : `otherAddresses.${adapter - 1}`)

const reaches = (addresses: readonly string[], gateway: string) =>
  addresses.some(each => isInCidr(gateway, normalCidr(each) ?? each))

/** The network settings of an adapter in each clone. A static address is never copied, because it would conflict. */
function networksOfClones({ network, routing }: SourceAdapter, adapter: number, request: Wanted): Network[] {
  const { addresses, otherAddresses = [], count } = request
  const wanted =
    adapter === 0 ? addresses : (otherAddresses[adapter - 1] ?? (addresses === 'dhcp' ? 'dhcp' : undefined))
  const refuse = (message: string, field = addressField(adapter)) =>
    new ApiError('invalid_request', message, { details: { [field]: message } })
  if (wanted === 'dhcp' || (network === null && wanted === undefined)) return Array<Network>(count).fill(null)
  const owner = adapter === 0 ? 'The VM' : `Network adapter ${adapter + 1}`
  if (wanted === undefined) throw refuse(`${owner} has a static IP address: give each clone its own, or choose "dhcp".`)
  if (wanted.length !== count) throw refuse(`Specify one address for each clone (${count}).`)
  const given: Pick<Wanted, 'gateways' | 'nameServers'> = adapter === 0 ? request : {}
  const inherited = network ?? (adapter === 0 ? routing : { gateways: [], nameServers: [] })
  const gateways = given.gateways ?? inherited?.gateways
  if (gateways === undefined) throw refuse('The source uses DHCP. Specify the gateway of the clones.', 'gateways')
  const nameServers = given.nameServers ?? inherited?.nameServers ?? []
  return wanted.map(address => {
    const isLost = (gateway: string) =>
      versionOf(gateway) === versionOf(address) &&
      reaches(network?.addresses ?? [], gateway) &&
      !reaches([address], gateway)
    const lost = given.gateways ? undefined : gateways.find(isLost)
    if (lost)
      throw refuse(`The gateway ${lost} of the source is not in the subnet of ${address}. Specify another.`, 'gateways')
    return { addresses: [address], gateways, nameServers }
  })
}

/** The network settings of all adapters, for each clone of a VM. `adapters` is empty without cloud-init. */
export function adaptersOfClones(adapters: readonly SourceAdapter[], wanted: Wanted): Network[][] {
  const surplus = [wanted.addresses, ...(wanted.otherAddresses ?? [])].findLastIndex(Array.isArray)
  if (surplus >= adapters.length) {
    const message = `Static addresses need ${adapters.length === 0 ? 'cloud-init and a' : 'one more'} network adapter in the source.`
    throw new ApiError('invalid_request', message, { details: { [addressField(surplus)]: message } })
  }
  const all = adapters.map((each, adapter) => networksOfClones(each, adapter, wanted))
  return Array.from({ length: wanted.count }, (_, clone) => all.map(each => each[clone] ?? null))
}
