import { z } from 'zod'
import { Cidr4, NameServer4, UnicastMac } from '../core/api/address.schema.ts'
import { Description, Id, listOf, Name, shownProject, Timestamp, wantedProject } from '../core/api/common.schema.ts'
import { adminOnly, open } from '../core/api/field-marks.ts'
import { dhcpOptionFields } from './dhcp/options.schema.ts'
import { normalSubnet6 } from './overlay/ipv6/ipv6.rules.ts'
import { ETHERNET_MTU, GUEST_MTU, MTU_RANGE } from './overlay/mtu.rules.ts'
import { parseTrunk, parseVlan } from './vlan.rules.ts'

const Ipv4 = z.ipv4()
const MTUS = `enter a number from ${MTU_RANGE.min} to ${MTU_RANGE.max}`
const mtu = () => z.number(MTUS).int(MTUS).min(MTU_RANGE.min, MTUS).max(MTU_RANGE.max, MTUS)

/** VMs are connected to the physical network of an uplink, untagged, in a VLAN, or by a trunk. */
export const BridgedConfig = z.strictObject({
  type: adminOnly(z.literal('bridged')),
  description: Description,
  vlan: z.number().int().min(1).max(4094).nullable().meta({ description: 'null for untagged traffic, and in a trunk' }),
  trunk: z.string().optional().meta({
    description: 'VLANs that guests tag on their own: `all`, or a list such as `10,20-30`, in which 0 is untagged',
  }),
  uplink: Name.optional().meta({ description: 'name of an uplink of the hosts; absent for the management uplink' }),
})

/** Long enough for every other VLAN. */
const VlanList = z.string().max(12_000)

/** Accepts VLANs in the notations of other products, and converts them to the stored form. */
const BridgedInput = BridgedConfig.extend({
  description: adminOnly(Description).default(''),
  vlan: adminOnly(z.union([z.number().int(), VlanList]).nullable().default(null)).meta({
    description: '1 to 4094; null or 0 for untagged. 4095 and lists such as `10,20` are taken as `trunk`',
  }),
  trunk: adminOnly(VlanList)
    .nullish()
    .meta(BridgedConfig.shape.trunk.meta() ?? {}),
  uplink: adminOnly(Name)
    .nullish()
    .meta(BridgedConfig.shape.uplink.meta() ?? {}),
}).transform(({ vlan, trunk, uplink, ...others }, context): z.infer<typeof BridgedConfig> => {
  const rest = uplink ? { ...others, uplink } : others
  const refuse = (field: string, message: string) => {
    context.addIssue({ code: 'custom', path: [field], message })
    return z.NEVER
  }
  const access = parseVlan(vlan)
  if ('problem' in access) return refuse('vlan', access.problem)
  if (trunk === undefined || trunk === null) return { ...rest, ...access }
  if (access.vlan !== null || access.trunk !== undefined) return refuse('vlan', 'Set either vlan or trunk, not both.')
  const listed = parseTrunk(trunk)
  return 'problem' in listed ? refuse('trunk', listed.problem) : { ...rest, ...listed }
})

/** A private network behind the host, with DHCP and address translation. */
export const NatConfig = z.strictObject({
  type: adminOnly(z.literal('nat')),
  description: Description,
  subnet: adminOnly(Cidr4).meta({ description: 'for example 10.77.0.0/24; the first address is the gateway' }),
  dhcp: adminOnly(z.strictObject({ rangeStart: Ipv4, rangeEnd: Ipv4 }).nullable()),
  dnsServers: adminOnly(z.array(NameServer4).max(4)).meta({ description: 'sent by DHCP; the host itself when empty' }),
  ...dhcpOptionFields(adminOnly),
})

/** A private network on all hosts of the cluster. VMs keep their addresses when they are migrated. */
export const OverlayConfig = z.strictObject({
  type: open(z.literal('overlay')),
  description: Description,
  subnet: open(Cidr4).meta({ description: 'private or public, between /17 and /29' }),
  gateway: open(z.string().trim().pipe(z.ipv4('enter an IPv4 address')).optional()).meta({
    description: 'the first address of the subnet when absent',
  }),
  // Projects have no range of prefixes, and a router would send the traffic for any that they chose to their VMs.
  subnet6: adminOnly(
    z
      .string()
      .max(64)
      .overwrite(text => normalSubnet6(text) ?? text)
      .refine(
        text => normalSubnet6(text) !== undefined,
        'enter a global or unique local /64 prefix, such as fd12:3456:789a:1::/64',
      )
      .optional(),
  ).meta({ description: 'a /64 prefix, from which DHCPv6 assigns an address to each adapter' }),
  dnsServers: open(z.array(NameServer4).max(4)).meta({ description: 'sent by DHCP; the host of the VM when empty' }),
  ...dhcpOptionFields(open),
  mtu: open(mtu().optional()).meta({
    description: `${GUEST_MTU} when absent; cannot be changed`,
  }),
})

/** A switch on all hosts of the cluster, without a gateway, DHCP or address checks. */
export const Layer2Config = z.strictObject({
  type: adminOnly(z.literal('layer2')),
  description: Description,
  mtu: adminOnly(mtu()).meta({ description: 'cannot be changed' }),
})

export const NetworkConfig = z.discriminatedUnion('type', [BridgedConfig, NatConfig, OverlayConfig, Layer2Config])
export type NetworkConfig = z.infer<typeof NetworkConfig>

const NetworkInput = z.discriminatedUnion('type', [
  BridgedInput,
  NatConfig.extend({
    description: adminOnly(Description).default(''),
    dnsServers: NatConfig.shape.dnsServers.default([]),
  }),
  OverlayConfig.extend({
    description: open(Description).default(''),
    dnsServers: OverlayConfig.shape.dnsServers.default([]),
  }),
  Layer2Config.extend({
    description: adminOnly(Description).default(''),
    // Without DHCP, nothing tells every guest of a smaller one.
    mtu: Layer2Config.shape.mtu.default(ETHERNET_MTU),
  }),
])

export const Network = z.strictObject({
  id: Id,
  name: Name,
  ...shownProject,
  config: NetworkConfig,
  state: z.strictObject({
    status: z.enum(['active', 'degraded', 'down']),
    bridge: z.string(),
    gateway: z.string().nullable(),
    leases: z.number().int(),
    usedBy: z.number().int().meta({ description: 'VM network adapters on it' }),
    problem: z.string().nullable(),
    builtIn: z.boolean().meta({ description: 'created at first boot; cannot be deleted' }),
    hostId: Id.optional().meta({ description: 'the only host that has it; absent when all do' }),
  }),
  createdAt: Timestamp,
  updatedAt: Timestamp,
})
export type Network = z.infer<typeof Network>
export const NetworkCreate = z.strictObject({ name: open(Name), ...wantedProject, config: open(NetworkInput) })
export type NetworkCreate = z.infer<typeof NetworkCreate>
export const NetworkUpdate = z.strictObject({ name: open(Name).optional(), config: open(NetworkInput).optional() })
export type NetworkUpdate = z.infer<typeof NetworkUpdate>
export const NetworkList = listOf(Network)

export const Lease = z.strictObject({
  mac: UnicastMac,
  address: Ipv4,
  hostName: z.string().nullable(),
  expiresAt: Timestamp,
})
export type Lease = z.infer<typeof Lease>
export const LeaseList = listOf(Lease)
