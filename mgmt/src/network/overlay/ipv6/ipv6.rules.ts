import { addressOf, isInCidr, normalCidr, numberOf } from '../../../core/lib/ip.ts'

/** IPv6 addresses in overlay networks, which every host derives without coordination (ADR 89). Pure. */

export type DualStack = { readonly subnet6?: string | undefined }

/** The mesh between the hosts, and the links within routers. */
const RESERVED = 'fd6c:7178::/31'

export const isRoutable6 = (address: string): boolean =>
  ['2000::/3', 'fc00::/7'].some(cidr => isInCidr(address, cidr)) && !isInCidr(address, RESERVED)

export const LINK_LOCAL = 'fe80::/64'

export const withoutLength = (cidr: string): string => cidr.replace(/\/.*/, '')

/** The stored form; undefined when a network cannot have it. */
export function normalSubnet6(text: string): string | undefined {
  const subnet = normalCidr(text.includes('/') ? text : `${text.trim()}/64`)
  return subnet?.endsWith('/64') && isRoutable6(withoutLength(subnet)) ? subnet : undefined
}

export const address6At = (subnet6: string, interfaceId: bigint | number): string =>
  addressOf(numberOf(withoutLength(subnet6)) + BigInt(interfaceId), 6)

export const gateway6Of = (subnet6: string): string => address6At(subnet6, 1)
export const dhcpServer6Of = (subnet6: string): string => address6At(subnet6, 2)

const LOCAL_BIT = 1n << 57n

/** None without IPv6, otherwise the one with the modified EUI-64 of the adapter (RFC 4291). */
export function addresses6Of({ subnet6 }: DualStack, { mac }: { mac: string }): string[] {
  if (subnet6 === undefined) return []
  const digits = mac.replaceAll(':', '')
  return [address6At(subnet6, BigInt(`0x${digits.slice(0, 6)}fffe${digits.slice(6)}`) ^ LOCAL_BIT)]
}

export const subnets6Of = (networks: readonly { config: DualStack }[]): string[] =>
  networks.flatMap(({ config }) => config.subnet6 ?? [])
