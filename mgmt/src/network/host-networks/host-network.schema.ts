import { z } from 'zod'
import { ConfirmWithin, Id, Name } from '../../core/api/common.schema.ts'
import { formatSubnet, isAddress, isSubnet, parseSubnet, withPrefixLength } from '../../core/lib/ip.ts'

const Ipv4 = z.ipv4('enter an IPv4 address')
const Mtu = z.number().int().min(1280, 'the minimum is 1280').max(9216, 'the maximum is 9216')
const InterfaceName = z.string().regex(/^[A-Za-z][\w.-]{0,14}$/, 'enter the name of a network interface, such as eno2')
const HOSTS_MAX = 256

/** Also takes a netmask, and any address of the subnet. */
const Subnet = z
  .string()
  .overwrite(text => (isSubnet(withPrefixLength(text)) ? formatSubnet(parseSubnet(withPrefixLength(text))) : text))
  .pipe(z.cidrv4('enter a subnet with its prefix length, such as 10.10.0.0/24'))

export const UplinkBondMode = z.enum(['active-backup', '802.3ad', 'balance-slb'])
export type UplinkBondMode = z.infer<typeof UplinkBondMode>

/** A network interface or bond on each host, in addition to the one of the management network. */
export const Uplink = z.strictObject({
  name: Name,
  mtu: Mtu.default(1500).meta({ description: 'for VMs; the interfaces get a larger one if a host network needs it' }),
  bondMode: UplinkBondMode.default('active-backup').meta({ description: 'on hosts with several interfaces' }),
  hosts: z
    .array(z.strictObject({ hostId: Id, interfaces: z.array(InterfaceName).min(1).max(8) }))
    .max(HOSTS_MAX)
    .meta({ description: 'active-backup prefers the first interface' }),
})
export type Uplink = z.infer<typeof Uplink>

export const HostNetworkPurpose = z.enum(['storage', 'migration', 'cluster', 'overlay'])
export type HostNetworkPurpose = z.infer<typeof HostNetworkPurpose>

/** Leads to storage behind a router. */
export const HostNetworkRoute = z.strictObject({
  destination: z
    .string()
    .trim()
    .overwrite(text => (isAddress(text) ? `${text}/32` : text))
    .pipe(Subnet)
    .meta({ description: 'a subnet, or one address' }),
  gateway: Ipv4.meta({ description: 'a router in the subnet of the host network' }),
})
export type HostNetworkRoute = z.infer<typeof HostNetworkRoute>

/** A subnet in which the hosts themselves have addresses. */
export const HostNetwork = z.strictObject({
  name: Name,
  purposes: z.array(HostNetworkPurpose).min(1, 'select at least one purpose').max(8),
  uplink: Name.nullable().default(null).meta({ description: 'name of an uplink; null for the management uplink' }),
  vlan: z
    .number()
    .int()
    .min(0)
    .max(4094, 'VLAN IDs go up to 4094')
    .nullable()
    .overwrite(vlan => vlan || null)
    .default(null)
    .meta({ description: 'null or 0 for untagged traffic' }),
  mtu: Mtu.default(1500),
  subnet: Subnet,
  routes: z
    .array(HostNetworkRoute)
    .max(32)
    .optional()
    .meta({ description: 'other subnets that hosts only reach through this network' }),
  addressRange: z
    .strictObject({ first: Ipv4, last: Ipv4 })
    .nullable()
    .default(null)
    .meta({ description: 'hosts that join later take the first free address' }),
  hosts: z.array(z.strictObject({ hostId: Id, address: Ipv4 })).max(HOSTS_MAX),
})
export type HostNetwork = z.infer<typeof HostNetwork>

export const HostNetworkConfig = z.strictObject({
  uplinks: z.array(Uplink).max(16).default([]),
  networks: z.array(HostNetwork).max(16).default([]),
})
export type HostNetworkConfig = z.infer<typeof HostNetworkConfig>

export const HostNetworkUpdate = z.strictObject({ config: HostNetworkConfig, confirmWithinSeconds: ConfirmWithin })

export const HostLinkState = z.strictObject({
  name: Name,
  status: z.enum(['active', 'degraded', 'down', 'failed', 'unconfigured']).meta({
    description: 'down: no link. failed: the settings cannot be applied. unconfigured: it has no entry for this host',
  }),
  problem: z.string().nullable(),
  device: z.string().meta({ description: 'name of its bridge or interface on the host' }),
})
export type HostLinkState = z.infer<typeof HostLinkState>

export const PhysicalInterface = z.strictObject({
  name: z.string(),
  mac: z.string(),
  up: z.boolean(),
  speedMbps: z.number().nullable(),
  mtu: z.number().int(),
})
export type PhysicalInterface = z.infer<typeof PhysicalInterface>

export const ManagementUplink = z.strictObject({
  interfaces: z.array(z.string()),
  bondMode: UplinkBondMode.nullable(),
  vlan: z.number().int().nullable(),
  addresses: z.array(z.string()).meta({ description: 'IPv4, with prefix length' }),
  status: HostLinkState.shape.status.optional(),
  problem: HostLinkState.shape.problem.optional(),
})
export type ManagementUplink = z.infer<typeof ManagementUplink>

export const PathTraffic = HostNetworkPurpose.extract(['cluster', 'overlay'])
export type PathTraffic = z.infer<typeof PathTraffic>

/** The connection to another host in one network. */
export const HostPath = z.strictObject({
  hostId: Id,
  hostName: z.string(),
  network: Name.nullable().meta({ description: 'null for the management network' }),
  up: z.boolean(),
  carries: z.array(PathTraffic).meta({ description: 'empty on standby' }),
})
export type HostPath = z.infer<typeof HostPath>

export const HostNetworkState = z.strictObject({
  trial: z.string().nullable().meta({ description: 'identifies the pending configuration that is in effect' }),
  interfaces: z.array(PhysicalInterface),
  management: ManagementUplink,
  uplinks: z.array(HostLinkState),
  networks: z.array(HostLinkState),
  paths: z
    .array(HostPath)
    .meta({ description: 'to the hosts with which it shares a network for cluster or overlay traffic' }),
})
export type HostNetworkState = z.infer<typeof HostNetworkState>

export const HostNetworkOverview = z.strictObject({
  config: HostNetworkConfig,
  pending: HostNetworkConfig.nullable().meta({ description: 'in effect until it is confirmed or reverted' }),
  hosts: z.array(
    z.strictObject({
      hostId: Id,
      hostName: z.string(),
      isWitness: z.boolean(),
      state: HostNetworkState.nullable(),
      problem: z.string().nullable().meta({ description: 'why the state is unknown' }),
    }),
  ),
})
export type HostNetworkOverview = z.infer<typeof HostNetworkOverview>

export const HostNetworkTestRequest = z.strictObject({
  addresses: z.array(Ipv4).max(16).default([]).meta({
    description:
      'other machines in the subnets of host networks or behind their routes, such as the portals of a storage system',
  }),
})

export const HostNetworkProbe = z.strictObject({
  network: Name,
  hostId: Id,
  address: Ipv4.meta({ description: 'the destination' }),
  result: z.enum(['ok', 'small-only', 'unreachable']).meta({ description: 'small-only: full-size packets are lost' }),
})
export type HostNetworkProbe = z.infer<typeof HostNetworkProbe>

export const HostNetworkProbes = z.strictObject({ probes: z.array(HostNetworkProbe) })

export const HostNetworkTest = z.strictObject({
  probes: z.array(HostNetworkProbe),
  findings: z
    .array(
      z.strictObject({
        network: Name.nullable(),
        hostId: Id.nullable().meta({ description: 'the host whose link is at fault, if the results single it out' }),
        message: z.string(),
      }),
    )
    .meta({ description: 'empty when all packets arrived' }),
})
export type HostNetworkTest = z.infer<typeof HostNetworkTest>
