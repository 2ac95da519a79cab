import { contains, parseAddress, parseSubnet } from '../../core/lib/ipv4.ts'

/**
 * Address ranges that no public server has (IANA, special-purpose registry). 169.254.169.254 serves metadata in clouds.
 */
const NOT_PUBLIC = [
  '0.0.0.0/8',
  '10.0.0.0/8',
  '100.64.0.0/10',
  '127.0.0.0/8',
  '169.254.0.0/16',
  '172.16.0.0/12',
  '192.0.0.0/24',
  '192.0.2.0/24',
  '192.88.99.0/24',
  '192.168.0.0/16',
  '198.18.0.0/15',
  '198.51.100.0/24',
  '203.0.113.0/24',
  '224.0.0.0/3',
].map(parseSubnet)

/** The eight groups of an IPv6 address; empty for an invalid one. */
function groupsOf(text: string): number[] {
  const plain = text.replace(/%.*$/, '')
  if (!URL.canParse(`http://[${plain}]`)) return []
  const [head = '', tail = ''] = new URL(`http://[${plain}]`).hostname.slice(1, -1).split('::')
  const numbers = (part: string) => (part === '' ? [] : part.split(':').map(group => Number.parseInt(group, 16)))
  const [left, right] = [numbers(head), numbers(tail)]
  return [...left, ...Array.from({ length: 8 - left.length - right.length }, () => 0), ...right]
}

const isPublic4 = (address: number) => !NOT_PUBLIC.some(range => contains(range, address))

function isPublic6([a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0]: readonly number[]): boolean {
  const embedded = g * 65_536 + h
  const isMapped = [a, b, c, d, e].every(group => group === 0) && f === 0xffff
  // An IPv4 address behind a gateway between IPv6 and IPv4 (NAT64).
  const isTranslated = a === 0x64 && b === 0xff9b && [c, d, e, f].every(group => group === 0)
  if (isMapped || isTranslated) return isPublic4(embedded)
  const isGlobal = a >= 0x2000 && a <= 0x3fff
  // Protocols (including Teredo), documentation, and 6to4, which contains an arbitrary IPv4 address.
  const isSpecial = (a === 0x2001 && (b < 0x200 || b === 0xdb8)) || a === 0x2002 || (a === 0x3fff && b < 0x1000)
  return isGlobal && !isSpecial
}

/** True for the address of a public server: not one of this host, its networks, or a cloud's metadata service. */
export const isPublicAddress = (address: string): boolean =>
  address.includes(':') ? isPublic6(groupsOf(address)) : isPublic4(parseAddress(address))

/** Names that no public DNS server knows: those without a domain, and domains that are reserved or customary for private use. */
export const isLocalName = (name: string): boolean =>
  /^[^.]*$|\.(localhost|localdomain|local|internal|intranet|private|corp|home|lan|home\.arpa)$/i.test(
    name.replace(/\.$/, ''),
  )
