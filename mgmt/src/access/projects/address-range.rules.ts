import { contains, formatSubnet, overlap, parseSubnet } from '../../core/lib/ip.ts'
/** Hosts route the subnet of an overlay network to its guests, so members must not choose that of a real network. */
export function whyNotInRange(subnet: string, range: string | null | undefined): string | undefined {
  if (!range) return 'This project has no address range for networks. Ask an administrator to set one.'
  const [{ first, last }, allowed] = [parseSubnet(subnet), parseSubnet(range)]
  if (contains(allowed, first) && contains(allowed, last)) return undefined
  return `Choose a subnet within ${range}, the address range of the project.`
}

/** The first part of `range` that overlaps with none of `used`; null when there is none. */
export function freePart(range: string, prefixLength: number, used: readonly string[]): string | null {
  const [whole, taken] = [parseSubnet(range), used.map(parseSubnet)]
  const prefix = Math.max(prefixLength, whole.prefix)
  const size = 2 ** (32 - prefix)
  for (let first = whole.first; first <= whole.last; first += size) {
    const part = { first, last: first + size - 1, prefix }
    if (!taken.some(other => overlap(other, part))) return formatSubnet(part)
  }
  return null
}
