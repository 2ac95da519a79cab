import { formatAddress, isAddress, parseAddress, withPrefixLength } from './ipv4.ts'

/** IPv4 and IPv6 addresses and subnets, as rules name them. Pure. */

export type IpVersion = 4 | 6
const BITS = { 4: 32, 6: 128 } as const

export const versionOf = (address: string): IpVersion => (address.includes(':') ? 6 : 4)

/** The shortest form of an IPv6 address (RFC 5952), which is how URLs write it. */
const shortIpv6 = (text: string): string | undefined =>
  /^[\da-f:.]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined

/** An address in its stored form; undefined when the text is none. */
export function normalAddress(text: string): string | undefined {
  const trimmed = text.trim()
  return isAddress(trimmed) ? trimmed : shortIpv6(trimmed)
}

/** The value of an address in its stored form. */
export function numberOf(address: string): bigint {
  if (versionOf(address) === 4) return BigInt(parseAddress(address))
  const [head = [], tail = []] = address.split('::').map(part => part.split(':').filter(Boolean))
  const groups = [...head, ...Array<string>(8 - head.length - tail.length).fill('0'), ...tail]
  return BigInt(`0x${groups.map(group => group.padStart(4, '0')).join('')}`)
}

export function addressOf(value: bigint, version: IpVersion): string {
  if (version === 4) return formatAddress(Number(value))
  const full = value
    .toString(16)
    .padStart(32, '0')
    .replace(/.{4}(?!$)/g, '$&:')
  return shortIpv6(full) ?? full
}

/** The name of its PTR record. */
export const reverseNameOf = (address: string): string =>
  versionOf(address) === 4
    ? `${address.split('.').reverse().join('.')}.in-addr.arpa`
    : `${[...numberOf(address).toString(16).padStart(32, '0')].reverse().join('.')}.ip6.arpa`

function firstOf(address: string, prefix: number): string {
  const hostBits = BigInt(BITS[versionOf(address)] - prefix)
  return addressOf((numberOf(address) >> hostBits) << hostBits, versionOf(address))
}

/** A subnet or a single address in its stored form: `10.0.0.5/24` becomes `10.0.0.0/24`. Undefined for anything else. */
export function normalCidr(text: string): string | undefined {
  const [written = '', length, ...rest] = withPrefixLength(text.trim()).split('/')
  const address = normalAddress(written)
  if (address === undefined || rest.length > 0) return undefined
  const bits = BITS[versionOf(address)]
  if (length === undefined) return address
  if (!/^\d{1,3}$/.test(length) || Number(length) > bits) return undefined
  return Number(length) === bits ? address : `${firstOf(address, Number(length))}/${Number(length)}`
}

/** Both are in their stored forms. */
export function isInCidr(address: string, cidr: string): boolean {
  const [first = '', length] = cidr.split('/')
  if (versionOf(address) !== versionOf(first)) return false
  return (length === undefined ? address : firstOf(address, Number(length))) === first
}

const startOf = (cidr: string) => cidr.replace(/\/.*/, '')

/** For addresses and subnets in their stored forms. */
export const overlaps = (a: string, b: string): boolean => isInCidr(startOf(a), b) || isInCidr(startOf(b), a)

/** The stored form of a subnet that is written as one: `10.0.0.0/24`, but not the address `10.0.0.5/24`. */
export function writtenSubnet(text: string): string | undefined {
  const subnet = normalCidr(text)
  return subnet?.includes('/') && startOf(subnet) === normalAddress(startOf(text)) ? subnet : undefined
}

/** The fewest subnets that cover a range such as `10.0.0.10-10.0.0.20`; undefined when the text is none. */
function subnetsOfRange(text: string): string[] | undefined {
  const [first, last, ...rest] = text.split(/[-–]/).map(normalAddress)
  if (!first || !last || rest.length > 0 || versionOf(first) !== versionOf(last)) return undefined
  const [version, end] = [versionOf(first), numberOf(last) + 1n]
  const subnets: string[] = []
  for (let start = numberOf(first); start < end; ) {
    let hostBits = 0n
    while (start % (2n << hostBits) === 0n && start + (2n << hostBits) <= end) hostBits++
    subnets.push(addressOf(start, version) + (hostBits === 0n ? '' : `/${BITS[version] - Number(hostBits)}`))
    start += 1n << hostBits
  }
  return subnets.length > 0 ? subnets : undefined
}

/** The stored forms of one entry in a rule: an address, a subnet, a range, or `any`. Undefined for anything else. */
export function cidrsOf(text: string): string[] | undefined {
  if (/^(any|anywhere|all|\*)$/i.test(text.trim())) return ['0.0.0.0/0', '::/0']
  const cidr = normalCidr(text)
  return cidr === undefined ? subnetsOfRange(text) : [cidr]
}

/** Whether one network adapter can have this address: not the unspecified, a loopback, multicast or broadcast address. */
export const isUnicast = (address: string): boolean =>
  !['0.0.0.0/8', '127.0.0.0/8', '224.0.0.0/3', '::/127', 'ff00::/8'].some(cidr => isInCidr(address, cidr))
