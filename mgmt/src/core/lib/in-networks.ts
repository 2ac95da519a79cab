import { BlockList, isIPv6 } from 'node:net'

const familyOf = (address: string) => (isIPv6(address) ? 'ipv6' : 'ipv4')

/** Tells whether an address is in one of `networks`, which are in CIDR notation. */
export function inNetworks(networks: readonly string[]): (address: string) => boolean {
  if (networks.length === 0) return () => false
  const list = new BlockList()
  for (const [address = '', length] of networks.map(network => network.split('/')))
    list.addSubnet(address, Number(length), familyOf(address))
  return address => list.check(address, familyOf(address))
}
