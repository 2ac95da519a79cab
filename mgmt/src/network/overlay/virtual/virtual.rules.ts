import { gatewayOf } from '../../nat.rules.ts'
import { bridgeMac } from '../../network.rules.ts'
import { addressAt, isAssignable, numberAt, numbersIn } from '../overlay.rules.ts'
import type { OverlayNetwork } from '../ovn.render.ts'

/** Virtual addresses: those that several adapters declare, and that their guests pass between them (ADR 153). Pure. */

/** In each network. A shared subnet has many, and each is a port of OVN. */
export const MAX_VIRTUAL_ADDRESSES = 64

/** The adapter that has announced a virtual address last. */
export interface Holder {
  readonly networkId: string
  readonly address: string
  readonly adapterId: string
  /** Of its record; 0 without one. */
  readonly revision: number
}

export interface VirtualAddress extends Pick<Holder, 'address' | 'revision'> {
  readonly adapterIds: readonly string[]
  /** Undefined until one of them announces it. */
  readonly holderId: string | undefined
}

/** Single addresses come first, so that a large subnet does not displace them. */
function sharedAddressesOf({ config, ports }: OverlayNetwork) {
  const claims = ports.flatMap(({ id, addresses = [] }) => addresses.map(claim => ({ id, claim })))
  const adaptersAt = new Map<number, Set<string>>()
  for (const { id, claim } of claims.sort((a, b) => Number(a.claim.includes('/')) - Number(b.claim.includes('/'))))
    for (const number of numbersIn(config.subnet, claim, MAX_VIRTUAL_ADDRESSES))
      adaptersAt.set(number, (adaptersAt.get(number) ?? new Set<string>()).add(id))
  for (const { number } of ports) adaptersAt.delete(number)
  return [...adaptersAt]
    .map(([number, ids]) => ({ address: addressAt(config.subnet, number), adapterIds: [...ids] }))
    .filter(({ address, adapterIds }) => adapterIds.length > 1 && isAssignable(config, address))
    .slice(0, MAX_VIRTUAL_ADDRESSES)
}

export const withVirtualAddresses = (network: OverlayNetwork, holders: readonly Holder[]): OverlayNetwork => ({
  ...network,
  virtualAddresses: sharedAddressesOf(network).map(({ address, adapterIds }) => {
    const holder = holders.find(each => each.networkId === network.id && each.address === address)
    const holderId = adapterIds.find(id => id === holder?.adapterId)
    return { address, adapterIds, holderId, revision: holder?.revision ?? 0 }
  }),
})

export const virtualAddressIn = (networks: readonly OverlayNetwork[], address: string | undefined) =>
  networks.flatMap(({ virtualAddresses = [] }) => virtualAddresses).find(each => each.address === address)

/** A virtual address with the adapters of this host that could take it over. */
export interface Standby extends Omit<Holder, 'adapterId'> {
  /** The port of OVN that records their announcements. It has another name after each takeover, and so begins empty. */
  readonly port: string
  readonly number: number
  readonly adapterIds: readonly string[]
  readonly gateway: { readonly address: string; readonly mac: string }
}

export function standbysIn(network: OverlayNetwork, isHere: (hostId: string) => boolean): Standby[] {
  const { id: networkId, config, ports, virtualAddresses = [] } = network
  const local = new Set(ports.flatMap(({ id, hostId }) => (isHere(hostId) ? id : [])))
  return virtualAddresses
    .map(({ address, adapterIds, holderId, revision }) => ({
      networkId,
      address,
      revision,
      port: `${networkId}-${address}-${revision}`,
      number: numberAt(config.subnet, address),
      adapterIds: adapterIds.filter(id => local.has(id) && id !== holderId),
      gateway: { address: gatewayOf(config), mac: bridgeMac(networkId) },
    }))
    .filter(({ adapterIds }) => adapterIds.length > 0)
}
