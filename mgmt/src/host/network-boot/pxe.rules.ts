import { parseAddress, parseSubnet } from '../../core/lib/ip.ts'
import { isUnicast, parseMac } from '../../core/lib/mac.ts'
import type { MachineFacts, PxeConfig } from './pxe.schema.ts'

/** More than enough addresses for concurrent installations. */
const MAX_RANGE = 1_024
const FACT_LENGTH = 64

/** Invalid fields of the DHCP settings with the reasons; undefined when they are valid. */
export function whyNotServe(config: PxeConfig, cidr: string): Record<string, string> | undefined {
  if (config.dhcp.mode === 'proxy') return undefined
  const subnet = parseSubnet(cidr)
  const own = parseAddress(cidr.split('/')[0] ?? '')
  const [start, end] = [parseAddress(config.dhcp.rangeStart), parseAddress(config.dhcp.rangeEnd)]
  const outside = (address: number) => address <= subnet.first || address >= subnet.last
  if (outside(start)) return { 'dhcp.rangeStart': `is not a host address in ${cidr}` }
  if (outside(end)) return { 'dhcp.rangeEnd': `is not a host address in ${cidr}` }
  if (start > end) return { 'dhcp.rangeEnd': 'is before the first address' }
  if (start <= own && own <= end) return { 'dhcp.rangeStart': 'the range includes the address of this host' }
  if (end - start >= MAX_RANGE) return { 'dhcp.rangeEnd': `the range has more than ${MAX_RANGE} addresses` }
  return undefined
}

/** Normalises the MAC address of a machine; undefined when it is invalid. */
export function normalMac(text: string): string | undefined {
  const mac = parseMac(text)
  return mac === undefined || !isUnicast(mac) || mac === '00:00:00:00:00:00' ? undefined : mac
}

const fact = (text: string | null): string =>
  (text ?? '')
    .replace(/[^\x20-\x7e]/g, '')
    .trim()
    .slice(0, FACT_LENGTH)

/** Facts that a machine reports in its request. They are not trusted: only short plain text is kept. */
export function factsOf(query: { get(name: string): string | null }): MachineFacts {
  return {
    uuid: fact(query.get('uuid')),
    serial: fact(query.get('serial')),
    manufacturer: fact(query.get('manufacturer')),
    product: fact(query.get('product')),
    asset: fact(query.get('asset')),
  }
}

/**
 * Parses a `Range` header: undefined without one or in an unsupported form, null when it cannot be satisfied. One range
 * only.
 */
export function rangeOf(header: string | undefined, bytes: number): { start: number; end: number } | null | undefined {
  const [, from, to] = /^bytes=(\d{0,15})-(\d{0,15})$/.exec(header ?? '') ?? []
  if (from === undefined || to === undefined || (from === '' && to === '')) return undefined
  if (from === '') return Number(to) === 0 ? null : { start: Math.max(0, bytes - Number(to)), end: bytes - 1 }
  const start = Number(from)
  const end = to === '' ? bytes - 1 : Math.min(Number(to), bytes - 1)
  return start >= bytes || start > end ? null : { start, end }
}
