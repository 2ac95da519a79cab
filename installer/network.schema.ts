import { z } from 'zod'
import { NameServer } from '../mgmt/src/core/api/address.schema.ts'
import { parseAddress, parseSubnet, withPrefixLength } from '../mgmt/src/core/lib/ip.ts'
import { parseMac } from '../mgmt/src/core/lib/mac.ts'

/** The part of the answer file about the management network. */

/** A network interface: its MAC address, or the name that the kernel gives it (`enp1s0`, `enP1p1s0`, `eno1np0`). */
const Card = z
  .string()
  .overwrite(text => parseMac(text) ?? text)
  .regex(/^([0-9a-f]{2}(:[0-9a-f]{2}){5}|[A-Za-z][\w.-]{0,14})$/, {
    error: 'enter a MAC address (52:54:00:12:34:56) or a name (enp1s0)',
  })

const BondMode = z.enum(['active-backup', '802.3ad', 'balance-slb', 'balance-xor']).meta({
  description:
    '802.3ad: the switch groups the ports by LACP; active-backup and balance-slb: it does not group them. balance-xor is an older name of balance-slb',
})

const Bond = z.strictObject({
  mode: BondMode,
  cards: z
    .array(Card)
    .min(2, 'a bond needs two or more network interfaces')
    .max(8)
    .refine(cards => new Set(cards).size === cards.length, 'lists a network interface twice'),
})

/** Keys of both methods. */
const link = {
  card: Card.optional().meta({ description: 'default: the first network interface with a link' }),
  bond: Bond.optional(),
  vlan: z.number().int().min(1).max(4094).optional(),
}

const WithPrefix = z
  .string()
  .overwrite(withPrefixLength)
  .pipe(z.union([z.cidrv4(), z.cidrv6()], 'enter an address with its prefix length, for example 192.0.2.10/24'))

const Dhcp = z.strictObject({ method: z.literal('dhcp'), ...link })

const Static = z.strictObject({
  method: z.literal('static'),
  ...link,
  addresses: z.array(WithPrefix).min(1, 'enter an address').max(8),
  gateway: z.ipv4('enter an IPv4 address').optional(),
  gateway6: z.ipv6('enter an IPv6 address').optional(),
  dns: z.array(NameServer).max(4).default([]),
})

const isV4 = (address: string) => !address.includes(':')

/**
 * The problem with an IPv4 address in its subnet: the first and last address of a subnet belong to no host (up to /30).
 */
function addressProblem(cidr: string): string | undefined {
  const { first, last, prefix } = parseSubnet(cidr)
  const address = parseAddress(cidr.split('/', 1)[0] ?? '')
  if (prefix > 30 || (address !== first && address !== last)) return undefined
  return `is the ${address === first ? 'network address' : 'broadcast address'}, not a host address`
}

/**
 * A single address without a subnet, as rented servers have it, has its gateway outside, on the same network segment.
 */
function gatewayProblem(gateway: string, addresses: readonly string[]): string | undefined {
  const wanted = parseAddress(gateway)
  const own = addresses.filter(isV4)
  if (own.some(cidr => parseAddress(cidr.split('/', 1)[0] ?? '') === wanted)) return 'is the address of this host'
  const reached = own
    .map(parseSubnet)
    .some(({ first, last, prefix }) => prefix === 32 || (first <= wanted && wanted <= last))
  return reached
    ? undefined
    : 'is outside the subnets of all addresses; if your provider requires that, use the address with /32'
}

/** The management network: an optional bond, an optional VLAN on it, an address on top. */
export const NetworkAnswer = z
  .discriminatedUnion('method', [Dhcp, Static], 'use dhcp or static')
  .superRefine((network, context) => {
    const report = (path: (string | number)[], message: string | undefined) => {
      if (message !== undefined) context.addIssue({ code: 'custom', path, message })
    }
    if (network.card !== undefined && network.bond !== undefined) report(['card'], 'specify either card or bond')
    if (network.method !== 'static') return
    network.addresses.forEach((cidr, index) => {
      if (isV4(cidr)) report(['addresses', index], addressProblem(cidr))
    })
    if (network.gateway !== undefined) report(['gateway'], gatewayProblem(network.gateway, network.addresses))
    if (network.gateway6 !== undefined && network.addresses.every(isV4))
      report(['gateway6'], 'requires an IPv6 address')
  })
export type NetworkAnswer = z.output<typeof NetworkAnswer>
