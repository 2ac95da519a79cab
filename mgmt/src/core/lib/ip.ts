import ipaddr from 'ipaddr.js'

/**
 * IP addresses and subnets, for the service and the UI. Pure. `Subnet` and its functions count IPv4 addresses as numbers,
 * and take texts that were validated by their schema or with `isAddress` and `isSubnet`. The others know both versions.
 */

export interface Subnet {
  /** First and last address of the range. */
  first: number
  last: number
  prefix: number
}

/**
 * Leading zeros are rejected, because other programs read them as octal. The pattern comes first, because ipaddr.js
 * rejects a text by catching an exception, which is too slow for the 10,000 IPv6 addresses of a security group.
 */
export const isAddress = (text: string): boolean => /^[\d.]+$/.test(text) && ipaddr.IPv4.isValidFourPartDecimal(text)

export function isSubnet(text: string): boolean {
  const [address = '', prefix = '', ...rest] = text.split('/')
  return isAddress(address) && /^\d{1,2}$/.test(prefix) && Number(prefix) <= 32 && rest.length === 0
}

export function parseAddress(text: string): number {
  return text.split('.').reduce((value, part) => value * 256 + Number(part), 0)
}

export function formatAddress(value: number): string {
  return [24, 16, 8, 0].map(shift => Math.floor(value / 2 ** shift) % 256).join('.')
}

/** The subnet of an address such as `10.77.0.5/24`. */
export function parseSubnet(text: string): Subnet {
  const [address = '', bits = '32'] = text.split('/')
  const prefix = Number(bits)
  const size = 2 ** (32 - prefix)
  const first = Math.floor(parseAddress(address) / size) * size
  return { first, last: first + size - 1, prefix }
}

/** Converts `192.0.2.10/255.255.255.0` to `192.0.2.10/24`; returns anything else unchanged. */
export function withPrefixLength(text: string): string {
  const [address = '', mask = ''] = text.trim().split('/')
  if (!/^\d+(\.\d+){3}$/.test(mask)) return text.trim()
  const hosts = 2 ** 32 - parseAddress(mask)
  return Number.isInteger(Math.log2(hosts)) ? `${address}/${32 - Math.log2(hosts)}` : text.trim()
}

export function formatSubnet({ first, prefix }: Subnet): string {
  return `${formatAddress(first)}/${prefix}`
}

export function netmask({ first, last }: Subnet): string {
  return formatAddress(2 ** 32 - (last - first + 1))
}

export const contains = ({ first, last }: Subnet, address: number): boolean => first <= address && address <= last

export const overlap = (a: Subnet, b: Subnet): boolean => a.first <= b.last && b.first <= a.last

/** Ranges that are not routed on the internet: private use (RFC 1918) and carrier-grade NAT (RFC 6598). */
export const PRIVATE: readonly string[] = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10']

export const isPrivate = (subnet: Subnet): boolean =>
  PRIVATE.map(parseSubnet).some(range => contains(range, subnet.first) && contains(range, subnet.last))

export type IpVersion = 4 | 6
const BITS = { 4: 32, 6: 128 } as const

export const versionOf = (address: string): IpVersion => (address.includes(':') ? 6 : 4)

/**
 * The shortest form of an IPv6 address (RFC 5952), which is how URLs write it. ipaddr.js alone would accept
 * zones and leading zeros, and read `::192.0.2.1` as `::ffff:192.0.2.1`.
 */
const shortIpv6 = (text: string): string | undefined =>
  /^[\da-f:.]+$/i.test(text) ? URL.parse(`http://[${text}]`)?.hostname.slice(1, -1) : undefined

/** An address in its stored form; undefined when the text is none. */
export function normalAddress(text: string): string | undefined {
  const trimmed = text.trim()
  return isAddress(trimmed) ? trimmed : shortIpv6(trimmed)
}

/** The value of an address in its stored form. */
export const numberOf = (address: string): bigint =>
  ipaddr
    .parse(address)
    .toByteArray()
    .reduce((value, byte) => (value << 8n) | BigInt(byte), 0n)

export function addressOf(value: bigint, version: IpVersion): string {
  const bytes = Array.from({ length: BITS[version] / 8 }, (_, index) => Number((value >> BigInt(index * 8)) & 255n))
  return ipaddr.fromByteArray(bytes.reverse()).toString()
}

/** The name of its PTR record. */
export const reverseNameOf = (address: string): string =>
  versionOf(address) === 4
    ? `${address.split('.').reverse().join('.')}.in-addr.arpa`
    : `${[...numberOf(address).toString(16).padStart(32, '0')].reverse().join('.')}.ip6.arpa`

const firstOf = (address: string, prefix: number): string =>
  (versionOf(address) === 4 ? ipaddr.IPv4 : ipaddr.IPv6).networkAddressFromCIDR(`${address}/${prefix}`).toString()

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
  const normal = normalAddress(address)
  return normal !== undefined && (length === undefined ? normal : firstOf(normal, Number(length))) === first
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
  for (let start = numberOf(first); start < end;) {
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

/** An address of a socket or a resolver, where IPv4 may be mapped into IPv6. Undefined when the text is none. */
function peerOf(text: string): ipaddr.IPv4 | ipaddr.IPv6 | undefined {
  const address = normalAddress(text.replace(/%.*$/, ''))
  return address === undefined ? undefined : ipaddr.process(address)
}

/** Tells whether an address is in one of `networks`, which are in CIDR notation. */
export function inNetworks(networks: readonly string[]): (address: string) => boolean {
  if (networks.length === 0) return () => false
  const asIpv6 = (text: string) => {
    const peer = peerOf(text)
    return peer instanceof ipaddr.IPv4 ? peer.toIPv4MappedAddress() : peer
  }
  const ranges = networks.map(network => {
    const [address = '', length] = network.split('/')
    return { first: asIpv6(address), bits: Number(length) + 128 - BITS[versionOf(address)] }
  })
  return address => {
    const peer = asIpv6(address)
    return ranges.some(({ first, bits }) => first !== undefined && peer?.match(first, bits))
  }
}

/** The part of an address that identifies a customer: the /64 for IPv6, because its owner can use every address in it. */
export function subnetOf(address: string): string {
  // Fast path for IPv4, because this runs on every request.
  if (!address.includes(':') || address.startsWith('::ffff:')) return address
  const peer = peerOf(address)
  return peer instanceof ipaddr.IPv6
    ? peer.parts
        .slice(0, 4)
        .map(part => part.toString(16))
        .join(':')
    : address
}

/** True for the address of a public server: not one of this host, its networks, or a cloud's metadata service. */
export function isPublicAddress(address: string): boolean {
  const peer = peerOf(address)
  if (!(peer instanceof ipaddr.IPv6)) return peer?.range() === 'unicast'
  // An IPv4 address behind a gateway between IPv6 and IPv4 (NAT64).
  if (peer.match(ipaddr.parseCIDR('64:ff9b::/96')))
    return ipaddr.fromByteArray(peer.toByteArray().slice(12)).range() === 'unicast'
  return peer.match(ipaddr.parseCIDR('2000::/3')) && peer.range() === 'unicast'
}
