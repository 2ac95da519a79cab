import { ApiError } from '../../core/api/errors.ts'
import { contains, formatAddress, isSubnet, parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import type { VmClone } from '../../model/vms/vm.schema.ts'
import type { AdapterNetwork as Network } from '../cloud-init/networks.rules.ts'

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

/** Addresses for the clones of a VM: one for each, or DHCP. */
type Wanted = 'dhcp' | readonly string[] | undefined

/**
 * The network settings of an adapter in each clone of a VM. A static address is never copied, because it would
 * conflict. `taken` are the addresses of other VMs.
 */
export function networksOfClones(
  network: Network,
  wanted: Wanted,
  count: number,
  taken: ReadonlySet<string>,
  adapter = 0,
): Network[] {
  const field = adapter === 0 ? 'addresses' : `otherAddresses.${adapter - 1}`
  const owner = adapter === 0 ? 'The VM' : `Network adapter ${adapter + 1}`
  const refuse = (message: string) => new ApiError('invalid_request', message, { details: { [field]: message } })
  if (network === null && Array.isArray(wanted)) throw refuse(`${owner} has no static address to replace.`)
  if (network === null || wanted === 'dhcp') return Array<Network>(count).fill(null)
  if (wanted === undefined) throw refuse(`${owner} has a static IP address: give each clone its own, or choose "dhcp".`)
  if (wanted.length !== count) throw refuse(`Specify one address for each clone (${count}).`)
  const all = wanted.map(hostPart)
  const used = all.find((address, index) => taken.has(address) || all.indexOf(address) !== index)
  if (used !== undefined) throw refuse(`${used} is already used by another VM.`)
  return wanted.map(address => ({ ...network, addresses: [address] }))
}

/** The network settings of all adapters, for each clone of a VM. */
export function adaptersOfClones(
  networks: readonly Network[],
  { addresses, otherAddresses = [], count }: Pick<VmClone, 'addresses' | 'otherAddresses' | 'count'>,
  taken: ReadonlySet<string>,
): Network[][] {
  const used = new Set(taken)
  const adapters = Array.from({ length: Math.max(networks.length, otherAddresses.length + 1) }, (_, adapter) => {
    const others = otherAddresses[adapter - 1] ?? (addresses === 'dhcp' ? addresses : undefined)
    const chosen = networksOfClones(networks[adapter] ?? null, adapter === 0 ? addresses : others, count, used, adapter)
    for (const address of fixedAddresses(chosen)) used.add(address)
    return chosen
  })
  return Array.from({ length: count }, (_, clone) => adapters.map(each => each[clone] ?? null))
}

/** Static addresses that VMs were given through cloud-init. */
export const fixedAddresses = (networks: Iterable<Network | undefined>): Set<string> =>
  new Set([...networks].flatMap(network => network?.addresses.map(hostPart) ?? []))
