import { formatAddress, overlap, parseSubnet, type Subnet } from '../../../../mgmt/src/core/lib/ip.ts'

/**
 * A DHCP range that leaves room for static addresses: in large subnets from .100 of a /24, in small ones everything but
 * the gateway.
 */
export function defaultRange({ first, last }: Subnet): { rangeStart: string; rangeEnd: string } {
  const size = last - first + 1
  const skipped = size >= 256 ? 100 : size >= 32 ? 10 : 2
  return { rangeStart: formatAddress(first + skipped), rangeEnd: formatAddress(last - (size >= 256 ? 5 : 1)) }
}

/** The first free `10.77.x.0/24`, a private range that is rarely used elsewhere; undefined when all are used. */
export function freeSubnet(used: readonly Subnet[]): string | undefined {
  const candidates = Array.from({ length: 256 }, (_, third) => `10.77.${third}.0/24`)
  return candidates.find(text => !used.some(other => overlap(parseSubnet(text), other)))
}
